package io.holdfast.spring.internal.transaction;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.internal.store.SetupException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What MySQL and MariaDB need, for JDBC and R2DBC alike. At their default isolation, a lock that is
 * taken inside a transaction does not refresh that transaction's snapshot.
 */
public final class MySql {
  public static final String SHOW_COLLATION =
      "SELECT COLLATION(MAX(resource)) FROM holdfast_fence WHERE 1 = 0";

  public static final String SHOW_TABLE = "SHOW CREATE TABLE holdfast_fence";

  private static final Pattern ENGINE_WITHOUT_TRANSACTIONS =
      Pattern.compile(
          "\n\\) ENGINE=(MyISAM|MRG_MyISAM|Aria|MEMORY|CSV|ARCHIVE|BLACKHOLE)\\b",
          Pattern.CASE_INSENSITIVE);
  private static final String SHOW_GENERATED_KEY =
      "SELECT CAST(column_name AS CHAR) FROM information_schema.columns"
          + " WHERE table_schema = DATABASE() AND table_name = 'holdfast_fence'"
          + " AND column_key = 'PRI' AND extra LIKE '%auto_increment%'"
          + " AND VERSION() NOT LIKE '%MariaDB%'";

  private static final Log log = Log.of(MySql.class);
  private static final Set<String> EXACT_COLLATIONS =
      Set.of("binary", "utf8mb4_nopad_bin", "utf8mb4_0900_bin");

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
   * Prints the migration for a fence table that locks too many rows.
   *
   * @param query returns a query's first value, if it has one and is permitted
   */
  public static void checkLocking(Function<String, Optional<String>> query) {

    query.apply(SHOW_GENERATED_KEY).ifPresent(MySql::warnOfGeneratedKey);
  }

  /** Fails if the result of {@link #SHOW_TABLE} is a table that locks no rows. */
  public static void requireTransactions(String definition) {
    Matcher engine = ENGINE_WITHOUT_TRANSACTIONS.matcher(definition);
    if (engine.find()) {
      throw new SetupException(
          "The table holdfast_fence has the engine %s, which has no transactions, so a former holder could still write."
              .formatted(engine.group(1)),
          "Change it in a migration: ALTER TABLE holdfast_fence ENGINE=InnoDB");
    }
  }

  private static void warnOfGeneratedKey(String column) {
    log.warn(
        "The table holdfast_fence has an AUTO_INCREMENT key, so unrelated locks wait for each other"
            + " on MySQL Server. Change it in a migration: ALTER TABLE holdfast_fence"
            + " DROP PRIMARY KEY, DROP COLUMN `{}`, ADD PRIMARY KEY (resource)",
        column.replace("`", "``"));
  }

  /** Returns the refusal of a lock in a transaction that may have a snapshot. */
  public static IllegalStateException oldSnapshot(String lock, String readCommitted) {
    return new IllegalStateException(
        ("cannot work under lock '%s': the caller's transaction has used the database before the"
                + " lock, and at REPEATABLE READ it would not see the last holder's writes. Set %s,"
                + " take the lock before the transaction begins, or give a locked method"
                + " fenced = true, REQUIRES_NEW or NOT_SUPPORTED")
            .formatted(lock, readCommitted));
  }
}
