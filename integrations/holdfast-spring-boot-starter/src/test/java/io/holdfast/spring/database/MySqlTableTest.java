package io.holdfast.spring.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.locks.internal.rows.FenceRows;
import io.holdfast.simulation.support.LogText;
import io.holdfast.spring.CurrentTransaction;
import io.holdfast.spring.internal.reactive.R2dbcFenceSetup;
import io.holdfast.spring.internal.store.SetupException;
import io.holdfast.spring.internal.transaction.JdbcFenceSetup;
import io.r2dbc.spi.ConnectionFactories;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Settings of MySQL and MariaDB that can void a fence. */
@Timeout(60)
@Tag("extended")
@EnabledIfSystemProperty(named = "holdfast.jdbc", matches = "jdbc:(mysql|mariadb):.*")
class MySqlTableTest {
  private Connection connection;
  private JdbcTemplate sql;

  @BeforeEach
  void createDatabase() throws SQLException {
    connection = DriverManager.getConnection(Bank.JDBC_URL);
    sql = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    sql.execute("CREATE DATABASE fence_settings");
    connection.setCatalog("fence_settings");
  }

  @AfterEach
  void dropDatabase() throws SQLException {
    sql.execute("DROP DATABASE fence_settings");
    connection.close();
  }

  private StaticListableBeanFactory beans() {
    String r2dbc =
        System.getProperty("holdfast.r2dbc").replaceFirst("/\\w+(\\?|$)", "/fence_settings$1");
    return new StaticListableBeanFactory(
        Map.of("jdbc", sql.getDataSource(), "r2dbc", ConnectionFactories.get(r2dbc)));
  }

  /** Returns the migrations that the start-up checks of JDBC and R2DBC advise. */
  private List<String> migrations() {
    var beans = beans();
    try (var log = new LogText()) {
      JdbcFenceSetup.check(beans);
      R2dbcFenceSetup.check(beans);
      return log.all()
          .lines()
          .filter(line -> line.contains("ALTER"))
          .map(line -> line.substring(line.indexOf("ALTER")))
          .toList();
    }
  }

  @Test
  void shouldCreateATransactionalTableWhateverTheDefaultEngine() throws SQLException {
    sql.execute("SET default_storage_engine = MyISAM");
    sql.execute(FenceTable.createStatement(connection));
    assertTrue(sql.queryForMap("SHOW CREATE TABLE holdfast_fence").toString().contains("InnoDB"));
    assertEquals(List.of(), migrations());
  }

  @Test
  void shouldRefuseAnEngineWithoutTransactions() {
    sql.execute(FenceTable.CREATE_MYSQL + " ENGINE=MyISAM");
    var transactions =
        new TransactionTemplate(
            Managers.bean(new DataSourceTransactionManager(sql.getDataSource())));
    Runnable fence = () -> transactions.executeWithoutResult(status -> CurrentTransaction.fence());
    assertThrows(SetupException.class, () -> Access.JDBC.methods().locked("engine", fence));
    assertThrows(SetupException.class, () -> R2dbcFenceSetup.check(beans()));
    String error = assertThrows(SetupException.class, this::migrations).getMessage();
    sql.execute(error.substring(error.indexOf("ALTER")));
    assertEquals(List.of(), migrations());
  }

  @Test
  void shouldAdviseAMigrationForAGeneratedKeyOnlyOnMySqlServer() {
    sql.execute(
        "CREATE TABLE holdfast_fence (id BIGINT AUTO_INCREMENT PRIMARY KEY, resource VARBINARY(800) NOT NULL UNIQUE, fence VARCHAR(39) NOT NULL)");
    assertEquals(Bank.MYSQL_SERVER ? 2 : 0, migrations().size());
    migrations().stream().distinct().forEach(sql::execute);
    assertEquals(List.of(), migrations());
  }

  @ParameterizedTest
  @CsvSource({"true, true", "false, true", "true, false", "false, false"})
  void shouldReplayOnlyAFenceThatIsNotStale(boolean defaultBucket, boolean stale)
      throws SQLException {
    assumeFalse(Bank.MYSQL_SERVER);
    sql.execute(FenceTable.CREATE_MYSQL);
    var rows = new FenceRows("replayed", "bucket", defaultBucket);
    var settings = new Properties();
    settings.setProperty("transactionReplay", "true");
    try (var replaying =
        DriverManager.getConnection(Bank.JDBC_URL.replace("://", ":sequential://"), settings)) {
      replaying.setCatalog("fence_settings");
      replaying.setAutoCommit(false);
      var holder = new JdbcTemplate(new SingleConnectionDataSource(replaying, true));
      rows.admit(replaying, new FencingToken(1, 1), Duration.ofSeconds(5), false);
      replaying.commit();
      rows.admit(replaying, new FencingToken(1, 2), Duration.ofSeconds(5), false);
      sql.execute("KILL " + holder.queryForObject("SELECT CONNECTION_ID()", Long.class));
      sql.update(
          "UPDATE holdfast_fence SET fence = ?", new FencingToken(1, stale ? 3 : 1).toString());
      if (stale) {
        var failure = assertThrows(DataAccessException.class, () -> holder.execute("SELECT 1"));
        assertTrue(
            failure.getCause().getMessage().contains("stale fencing token"), failure::toString);
      } else {
        assertEquals(1, holder.queryForObject("SELECT 1", Integer.class));
      }
    }
  }
}
