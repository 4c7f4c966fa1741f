package io.holdfast.locks.internal.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.locks.Hold;
import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.locks.fencing.StaleTokenException;
import io.holdfast.locks.internal.fence.FenceFailures;
import io.holdfast.locks.internal.fence.TransactionReplay;
import io.holdfast.locks.internal.hold.HeldLock;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.UUID;

/**
 * The rows that fence one name of one bucket. Tokens of different buckets are never compared.
 *
 * <p>The <em>named row</em> has no bucket in its key. Earlier versions and direct callers of {@link
 * FenceTable} use it for every bucket, and it is normally all that a hold of the default bucket
 * needs. Any other hold has its <em>own row</em>, and also checks the named row unless that has a
 * token of another bucket. No two buckets of a store have the same incarnation.
 *
 * @param name the key of the named row
 * @param isDefault whether {@code bucket} is the default one for this kind of name
 */
public record FenceRows(String name, String bucket, boolean isDefault) {
  /** Locks a row without changing it: any other token there makes this one stale. */
  public static final FencingToken NONE = new FencingToken(0, 0);

  private static final String PREFIX = "holdfast.bucket:";
  private static final int MAX_KEY_LENGTH = 200;

  /** Returns the rows of a lock or a partition. */
  public static FenceRows of(Hold hold) {
    return of(hold.name(), hold, LockLayout.LOCKS_BUCKET);
  }

  public static FenceRows of(String name, Hold hold, String defaultBucket) {
    String bucket = hold instanceof HeldLock held ? held.bucket() : defaultBucket;
    return new FenceRows(name, bucket, bucket.equals(defaultBucket));
  }

  /** Returns the key of the own row. Every name that fits in the named row has one that fits. */
  public String own() {
    String key = PREFIX + bucket + "/" + name;
    return key.length() <= MAX_KEY_LENGTH
        ? key
        : PREFIX + UUID.nameUUIDFromBytes(key.getBytes(UTF_8));
  }

  /**
   * Returns whether the named row is empty or has a token of this bucket. After a restore, only the
   * own row still tells the bucket's earlier incarnation.
   */
  public static boolean isOwn(FencingToken named, FencingToken own, FencingToken token) {
    return named.equals(NONE)
        || named.incarnation() == token.incarnation()
        || named.incarnation() == own.incarnation();
  }

  /** Returns a query for the rows which show that a token is of another bucket. */
  public String findOthers(String keyColumn, FencingToken token) {
    return String.format(
        Locale.ROOT,
        "SELECT DISTINCT 1 FROM holdfast_fence WHERE %1$s LIKE '%2$s%%'"
            + " AND %1$s NOT LIKE '%2$s%3$s/%%' AND fence LIKE '%4$019d.%%'",
        keyColumn,
        PREFIX,
        bucket,
        token.incarnation());
  }

  /**
   * Checks a token as {@link FenceTable#admit} does.
   *
   * @param mayHaveRead false if the transaction has just begun
   */
  public void admit(Connection connection, FencingToken token, Duration wait, boolean mayHaveRead)
      throws SQLException {
    var table = new Table(connection, wait, mayHaveRead);
    if (isDefault) {
      try {
        table.admit(name, token);
        return;
      } catch (StaleTokenException stale) {
        if (stale.newest().incarnation() == token.incarnation()
            || !isOfOtherBucket(connection, stale.newest())) {
          throw stale;
        }
      }
    } else {
      String product = connection.getMetaData().getDatabaseProductName();
      var update = new SameBucketUpdate(connection, product, this, token, wait);
      // On MySQL, a transaction that has read needs the full check of its snapshot.
      if (update.isMySql()
          && !mayHaveRead
          && !TransactionReplay.isEnabled(connection)
          && update.ofBothRows()) {
        return;
      }
      boolean stored = !update.isMySql() && update.ofNamedRow();
      if (!stored && isOwn(table.lock(name), table.lock(own()), token)) {
        table.admit(name, token);
      }
    }
    table.admit(own(), token);
  }

  /** Returns the key of the row that has the token after {@link #admit}, as a rule. */
  public String tokenRow() {
    return isDefault ? name : own();
  }

  /**
   * Locks the row of an earlier {@link #admit} again, and admits the token if the row lacks it.
   *
   * @param table the name of the fence table, with the qualifier that it needs now
   */
  public void lockAgain(Connection connection, String table, FencingToken token, Duration wait)
      throws SQLException {
    String product = connection.getMetaData().getDatabaseProductName();
    String query =
        "SELECT fence FROM %s WHERE %s = ? FOR UPDATE"
            .formatted(table, product.equals("Oracle") ? "\"RESOURCE\"" : "resource");
    try (var statement = connection.prepareStatement(query)) {
      // H2 would apply a statement's timeout to the whole session.
      if (!product.equals("H2")) {
        statement.setQueryTimeout(Math.toIntExact(wait.toSeconds()));
      }
      statement.setString(1, tokenRow());
      try (var row = statement.executeQuery()) {
        if (row.next() && token.toString().equals(row.getString(1).strip())) {
          return;
        }
      }
    } catch (SQLException e) {
      throw FenceFailures.explain(e, name, product.equals("MySQL") || product.equals("MariaDB"));
    }
    admit(connection, token, wait, false);
  }

  private boolean isOfOtherBucket(Connection connection, FencingToken token) throws SQLException {
    boolean oracle = connection.getMetaData().getDatabaseProductName().equals("Oracle");
    try (var query = connection.createStatement();
        var found = query.executeQuery(findOthers(oracle ? "\"RESOURCE\"" : "resource", token))) {
      return found.next();
    }
  }

  private record Table(Connection connection, Duration maxWait, boolean mayHaveRead) {
    void admit(String row, FencingToken token) throws SQLException {
      if (mayHaveRead) {
        FenceTable.admit(connection, row, token, maxWait);
      } else {
        FenceTable.admitBeforeAnyRead(connection, row, token, maxWait);
      }
    }

    /** Returns a row's token. A plain read would begin the transaction's snapshot on MySQL. */
    FencingToken lock(String row) throws SQLException {
      try {
        FenceTable.admitBeforeAnyRead(connection, row, NONE, maxWait);
        return NONE;
      } catch (StaleTokenException stale) {
        return stale.newest();
      }
    }
  }
}
