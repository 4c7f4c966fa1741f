package io.holdfast.spring.internal.transaction;

import java.lang.reflect.Field;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Tells whether a statement would disturb a transfer that is in progress on a connection. No driver
 * has an API for that, so this reads their fields, and is cautious if it does not find them.
 */
public final class BusyConnections {
  /** Whether a connection is transferring a result. */
  public enum Activity {
    IDLE,
    BUSY,
    UNKNOWN
  }

  private BusyConnections() {}

  /** {@code borrowed} says whether the application has the connection in use. */
  static boolean isBusy(Connection connection, boolean borrowed) throws SQLException {
    var database = connection.getMetaData();
    String driver = String.valueOf(database.getDriverName());
    try {
      if (driver.startsWith("MariaDB")) {
        // It would read the rest of a streamed result into memory.
        Object client = field(unwrap(connection, "org.mariadb.jdbc.Connection"), "client");
        boolean failsOver =
            client != null && ReflectionUtils.findField(client.getClass(), "currentClient") != null;
        return field(failsOver ? field(client, "currentClient") : client, "streamStmt")
                instanceof Statement streaming
            && !streaming.isClosed();
      }
      if (driver.startsWith("PostgreSQL")) {
        // It would wait for the end of a COPY.
        return field(
                field(unwrap(connection, "org.postgresql.jdbc.PgConnection"), "queryExecutor"),
                "lockedFor")
            != null;
      }
      return driver.startsWith("MySQL") && discardsStreamedResults(connection);
    } catch (ReflectiveOperationException | SQLException | RuntimeException unknown) {
      return borrowed;
    }
  }

  /** Without this setting, MySQL's driver refuses a statement and keeps its result. */
  private static boolean discardsStreamedResults(Connection connection)
      throws ReflectiveOperationException, SQLException {
    Object driver = unwrap(connection, "com.mysql.cj.jdbc.JdbcConnection");
    Object settings = driver.getClass().getMethod("getPropertySet").invoke(driver);
    Object setting =
        settings
            .getClass()
            .getMethod("getBooleanProperty", String.class)
            .invoke(settings, "clobberStreamingResults");
    return Boolean.TRUE.equals(setting.getClass().getMethod("getValue").invoke(setting));
  }

  /** MariaDB's R2DBC driver can mix a query's row into an earlier result that is being read. */
  public static Activity ofMariaDb(Object r2dbcConnection) {
    try {
      Object client = field(r2dbcConnection, "client");
      return field(client, "exchangeQueue") instanceof Collection<?> open && open.isEmpty()
          ? Activity.IDLE
          : Activity.BUSY;
    } catch (ReflectiveOperationException | RuntimeException unknown) {
      return Activity.UNKNOWN;
    }
  }

  private static Object unwrap(Connection connection, String type)
      throws SQLException, ClassNotFoundException {
    return connection.unwrap(ClassUtils.forName(type, null));
  }

  private static @Nullable Object field(@Nullable Object owner, String name)
      throws ReflectiveOperationException {
    Field field = owner == null ? null : ReflectionUtils.findField(owner.getClass(), name);
    if (field == null) {
      throw new NoSuchFieldException(name);
    }
    field.setAccessible(true);
    return field.get(owner);
  }
}
