package io.holdfast.spring.internal.transaction;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataAccessResourceFailureException;

/**
 * The rule for relying on the fence of a suspended transaction. The JDBC and R2DBC classes send the
 * statements, and this one judges their results. Thread-safe.
 *
 * <p>An inner transaction would wait for the suspended one at the fence's row. It therefore relies
 * on that fence, unless the fence is known to be gone or in another database, and checks it again
 * before it commits.
 */
public final class SuspendedFence {
  /** PostgreSQL's SQL state for any statement that follows an error in its transaction. */
  private static final String AFTER_ERROR = "25P02";

  private static final Log log = Log.of(SuspendedFence.class);
  private static final AtomicBoolean warnedOfLocation = new AtomicBoolean();
  private static final AtomicBoolean warnedOfUnchecked = new AtomicBoolean();

  /** What is known about the suspended transaction's fence. */
  public enum Protection {
    /** The check has passed. */
    VERIFIED,
    /** The check was impossible or inconclusive, and a warning says so. */
    ASSUMED,
    /** The fence is gone, or is in another database. */
    NONE;

    /** Returns whether the inner transaction goes without a fence of its own. */
    public boolean isReliedOn() {
      return this != NONE;
    }
  }

  /**
   * Where a connection looks for the fence table.
   *
   * @param details the schema and the server; may contain a password
   */
  public record Location(@Nullable String catalog, String details) {
    /** Returns a query for both components. On MySQL, it does not begin a snapshot. */
    public static Optional<String> query(String product) {
      return Optional.ofNullable(
          switch (product) {
            case "MySQL", "MariaDB" -> "SELECT DATABASE(), CONCAT(@@hostname, ':', @@port)";
            case "PostgreSQL" ->
                "SELECT CURRENT_CATALOG, CONCAT(CURRENT_SCHEMA, inet_server_addr(), ':', inet_server_port())";
            case "H2" -> "SELECT DATABASE(), CONCAT(SCHEMA(), ':', DATABASE_PATH())";
            default -> null;
          });
    }
  }

  /**
   * The statements that tell whether a transaction on PostgreSQL still locks the fence table after
   * an error. It does if it has set a savepoint since, but it answers no query in either case.
   */
  public static final class LockSearch {
    private final UUID id = UUID.randomUUID();

    /** Whether the last match may have been another session, whose end means nothing. */
    private volatile boolean hidden;

    /** Fails in that transaction, but labels its session. */
    public String label() {
      return "SELECT 1 /* " + id + " */";
    }

    /**
     * Returns true to another transaction if that session locks its fence table, and false if one
     * does whose label is hidden, as it is after {@code SET ROLE}. Otherwise it has no row.
     */
    public String query() {
      String labelled = "query LIKE '%" + id + "%'";
      return "SELECT "
          + labelled
          + " FROM pg_locks JOIN pg_stat_activity USING (pid)"
          + " WHERE datname = CURRENT_CATALOG AND mode = 'RowExclusiveLock'"
          + " AND relation = to_regclass('holdfast_fence') AND pid <> pg_backend_pid()"
          + " AND ("
          + labelled
          + " OR usename = SESSION_USER AND COALESCE(state, 'disabled') = 'disabled')"
          + " ORDER BY 1 DESC LIMIT 1";
    }
  }

  private final GuardedTransaction transaction;
  private final LockSearch search;
  private final Grant grant;

  /** Takes the suspended transaction, and the search that all who rely on it share. */
  public SuspendedFence(GuardedTransaction transaction, LockSearch search, Grant grant) {
    this.transaction = transaction;
    this.search = search;
    this.grant = grant;
  }

  /** Judges a live transaction by whether both connections use the same fence table. */
  public Protection compare(Location suspended, Location current) {
    if (suspended.equals(current)) {
      return Protection.VERIFIED;
    }
    if (!Objects.equals(suspended.catalog, current.catalog)) {
      return Protection.NONE;
    }
    if (warnedOfLocation.compareAndSet(false, true)) {
      log.warn(
          "A transaction relies on the fence for '{}' of one that it has suspended, but their URLs"
              + " or schemas differ. It is not fenced unless both use the same table holdfast_fence."
              + " If they do not, fence only the inner transaction",
          grant.name());
    }
    return Protection.ASSUMED;
  }

  /** Judges a transaction that cannot be queried. */
  public Protection unchecked(String cause) {
    warnOfUnchecked(grant, cause);
    return Protection.ASSUMED;
  }

  /** Returns whether a failed query calls for a {@link LockSearch}, rather than {@link #ended}. */
  public static boolean mayStillLock(@Nullable String sqlState) {
    return AFTER_ERROR.equals(sqlState);
  }

  /** Judges the row of {@link LockSearch#query}. */
  public Protection lockFound(boolean labelled) {
    search.hidden = !labelled;
    return labelled
        ? Protection.VERIFIED
        : unchecked("it has had an error, and pg_stat_activity hides its session");
  }

  /** Call when the suspended transaction no longer reports an error. */
  public void forgetSearch() {
    search.hidden = false;
  }

  /** Judges a transaction that the database has ended, and makes its own commit fail. */
  public Protection ended(Throwable cause) {
    transaction.endedByDatabase(
        new DataAccessResourceFailureException(
            "cannot commit under '%s': the database ended this transaction while it was suspended; retry it"
                .formatted(grant.name()),
            cause));
    return Protection.NONE;
  }

  /** Returns whether the inner transaction must check the fence again before it commits. */
  public boolean needsCommitCheck(Protection atStart) {
    return atStart.isReliedOn() && !search.hidden;
  }

  /**
   * Fails the inner commit if the fence is gone. One taken only now could miss an older holder's
   * write.
   */
  public void checkCommit(Protection atCommit) {
    if (!atCommit.isReliedOn()) {
      throw new ConcurrencyFailureException(
          ("cannot commit under '%s': this transaction relied on the fence of a suspended one, which"
                  + " the database has ended, probably as idle. Retry it, or fence only the inner transaction")
              .formatted(grant.name()));
    }
  }

  public static void warnOfUnchecked(Grant grant, String cause) {
    if (warnedOfUnchecked.compareAndSet(false, true)) {
      log.warn(
          "A transaction relies on the fence for '{}' of one that it has suspended, which cannot be"
              + " checked because {}. It is not fenced if that one has ended, has undone its"
              + " fence or uses another database. To rule that out, fence only the inner transaction",
          grant.name(),
          cause);
    }
  }
}
