package io.holdfast.locks.fencing;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A database to test with: H2 in two dialects, new for each test, or the one that {@code
 * -Dholdfast.jdbc=URL} names, whose tables of these tests are dropped.
 */
record Database(String url) {
  private static final List<String> TABLES = List.of("invoice", "journal", "holdfast_fence");

  static Stream<Database> all() {
    @Nullable String own = System.getProperty("holdfast.jdbc");
    return own == null
        ? Stream.of("", ";MODE=PostgreSQL;DATABASE_TO_LOWER=TRUE")
            .map(mode -> new Database("jdbc:h2:mem:NAME;LOCK_TIMEOUT=60000" + mode))
        : Stream.of(new Database(own));
  }

  /** Returns this database under a unique name. */
  Database fresh() {
    return new Database(url.replace("NAME", UUID.randomUUID().toString()));
  }

  Connection connect() throws SQLException {
    return DriverManager.getConnection(url);
  }

  /** Recreates the tables. */
  static void begin(Connection connection, String... creations) throws SQLException {
    for (String table : TABLES) {
      run(connection, "DROP TABLE IF EXISTS " + table);
    }
    for (String creation : creations) {
      run(connection, creation);
    }
  }

  static void run(Connection connection, String sql) throws SQLException {
    try (var statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** The first column of every row, joined by commas; {@code null} for a null. */
  static String text(Connection connection, String sql) throws SQLException {
    try (var statement = connection.createStatement();
        var rows = statement.executeQuery(sql)) {
      var text = new StringBuilder();
      while (rows.next()) {
        text.append(text.isEmpty() ? "" : ",").append(Objects.toString(rows.getString(1)));
      }
      return text.toString();
    }
  }
}
