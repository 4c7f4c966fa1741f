package io.holdfast.locks.fencing;

import java.sql.Connection;
import java.sql.SQLException;

/** The databases that need their own SQL. */
enum Dialect {
  H2,
  /** MySQL and MariaDB. */
  MYSQL,
  ORACLE,
  POSTGRESQL,
  SQL_SERVER,
  OTHER;

  static Dialect of(Connection connection) throws SQLException {
    return switch (connection.getMetaData().getDatabaseProductName()) {
      case "H2" -> H2;
      case "MySQL", "MariaDB" -> MYSQL;
      case "Oracle" -> ORACLE;
      case "PostgreSQL" -> POSTGRESQL;
      case "Microsoft SQL Server" -> SQL_SERVER;
      default -> OTHER;
    };
  }

  /** Returns a query that reads one column of a row and locks the row. */
  String lockingSelect(String column, String table, String id) {
    return this == SQL_SERVER
        ? "SELECT %s FROM %s WITH (UPDLOCK) WHERE %s = ?".formatted(column, table, id)
        : "SELECT %s FROM %s WHERE %s = ? FOR UPDATE".formatted(column, table, id);
  }
}
