package io.holdfast.spring.internal.transaction;

import io.holdfast.kv.internal.logging.Log;
import java.sql.Connection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What MySQL and MariaDB need, for JDBC and R2DBC alike. At their default isolation, a lock that is
 * taken inside a transaction does not refresh that transaction's snapshot.
 */
public final class MySql {
  public static final String SHOW_COLLATION =
      "SELECT COLLATION(MAX(resource)) FROM holdfast_fence WHERE 1 = 0";

  private static final String IN_FENCE_TABLE =
      " WHERE table_schema = DATABASE() AND table_name = 'holdfast_fence'";
  private static final String SHOW_ENGINE_WITHOUT_TRANSACTIONS =
      "SELECT CAST(engine AS CHAR) FROM information_schema.tables"
          + IN_FENCE_TABLE
          + " AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions = 'NO')";
  private static final String SHOW_GENERATED_KEY =
      "SELECT CAST(column_name AS CHAR) FROM information_schema.columns"
          + IN_FENCE_TABLE
          + " AND column_key = 'PRI' AND extra LIKE '%auto_increment%'"
          + " AND VERSION() NOT LIKE '%MariaDB%'";

  private static final Log log = Log.of(MySql.class);
  private static final Set<String> EXACT_COLLATIONS =
      Set.of("binary", "utf8mb4_nopad_bin", "utf8mb4_0900_bin");
  private static final AtomicBoolean warnedOfSnapshots = new AtomicBoolean();

  private MySql() {}

  public static boolean is(String product) {
    return product.equals("MySQL") || product.equals("MariaDB");
  }

  /** Prints the migration for a fence table in which different names can share a row. */
  public static void checkCollation(String collation) {
    if (!EXACT_COLLATIONS.contains(collation)) {
      log.warn(
          "The table holdfast_fence has the collation {}, so locks whose names differ only by case,"
              + " accents or trailing spaces can reject each other. Change it in a migration:"
              + " ALTER TABLE holdfast_fence MODIFY resource VARBINARY(800) NOT NULL",
          collation);
    }
  }

  /**
   * Prints the migration for a fence table that locks no rows, or too many.
   *
   * @param query returns a query's first value, if it has one and is permitted
   */
  public static void checkLocking(Function<String, Optional<String>> query) {
    query.apply(SHOW_ENGINE_WITHOUT_TRANSACTIONS).ifPresent(MySql::warnOfEngine);
    query.apply(SHOW_GENERATED_KEY).ifPresent(MySql::warnOfGeneratedKey);
  }

  private static void warnOfEngine(String engine) {
    log.warn(
        "The table holdfast_fence has the engine {}, which has no transactions, so a former holder"
            + " can still write. Change it in a migration: ALTER TABLE holdfast_fence ENGINE=InnoDB",
        engine);
  }

  private static void warnOfGeneratedKey(String column) {
    log.warn(
        "The table holdfast_fence has an AUTO_INCREMENT key, so unrelated locks wait for each other"
            + " on MySQL Server. Change it in a migration: ALTER TABLE holdfast_fence"
            + " DROP PRIMARY KEY, DROP COLUMN `{}`, ADD PRIMARY KEY (resource)",
        column.replace("`", "``"));
  }

  /** Without a fence, a call that reads old rows looks like a correct one, so none is refused. */
  public static void warnOfSnapshot(String lock, @Nullable Integer isolation, boolean readOnly) {
    if ((isolation == null || isolation == Connection.TRANSACTION_REPEATABLE_READ)
        && !readOnly
        && warnedOfSnapshots.compareAndSet(false, true)) {
      log.warn(
          "Lock '{}' was taken inside a transaction. On MySQL and MariaDB at REPEATABLE READ, if"
              + " that has read anything, the method sees old rows and can lose updates. Set fenced"
              + " = true, take the lock before the transaction begins, or use READ COMMITTED",
          lock);
    }
  }
}
