package io.holdfast.locks.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.FencingToken;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import java.sql.SQLTimeoutException;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs on H2 behind a connection that reports another product and rejects what that one does. */
class DialectTest {
  private static final FencingToken OLD = new FencingToken(1, 900);
  private static final FencingToken NEW = new FencingToken(2, 10);

  @ParameterizedTest
  @CsvSource({
    "Oracle, Oracle, [ (]resource[ )]",
    "Microsoft SQL Server, MSSQLServer, FOR UPDATE|^SELECT (?!.*UPDLOCK)"
  })
  void shouldUseOnlySqlThatEachDatabaseSupports(String product, String mode, String rejected)
      throws SQLException {
    try (var h2 = new Database("jdbc:h2:mem:NAME;MODE=" + mode).fresh().connect()) {
      Connection connection =
          imitate(h2, product, Pattern.compile(rejected), SQLSyntaxErrorException::new);
      // H2 has no collations for columns.
      String table = FenceTable.createStatement(connection).replaceAll(" COLLATE \\w+", "");
      try (var create = connection.prepareStatement(table)) {
        create.execute();
      }
      connection.setAutoCommit(false);

      FenceTable.admit(connection, "invoices", OLD);
      FenceTable.admit(connection, "invoices", NEW);

      var stale =
          assertThrows(
              StaleTokenException.class, () -> FenceTable.admit(connection, "invoices", OLD));
      assertEquals(NEW, stale.newest());
    }
  }

  @ParameterizedTest
  @CsvSource({"MySQL, true", "Microsoft SQL Server, false"})
  void shouldTellALockTimeoutFromADeadlockWithTheSameCodes(String product, boolean timeout)
      throws SQLException {
    try (var h2 = new Database("jdbc:h2:mem:NAME").fresh().connect()) {
      h2.setAutoCommit(false);
      Connection connection =
          imitate(h2, product, Pattern.compile(""), sql -> new SQLException(sql, "40001", 1205));

      var failure =
          assertThrows(SQLException.class, () -> FenceTable.admit(connection, "invoices", OLD));

      assertEquals(timeout, failure instanceof SQLTimeoutException);
    }
  }

  private static Connection imitate(
      Connection real, String product, Pattern rejected, Function<String, SQLException> error) {
    ClassLoader loader = DialectTest.class.getClassLoader();
    Object metaData =
        Proxy.newProxyInstance(
            loader, new Class<?>[] {DatabaseMetaData.class}, (proxy, method, args) -> product);
    return (Connection)
        Proxy.newProxyInstance(
            loader,
            new Class<?>[] {Connection.class},
            (proxy, method, args) -> {
              if (method.getName().equals("getMetaData")) {
                return metaData;
              }
              if (args != null && args[0] instanceof String sql && rejected.matcher(sql).find()) {
                throw error.apply(sql);
              }
              try {
                return method.invoke(real, args);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
