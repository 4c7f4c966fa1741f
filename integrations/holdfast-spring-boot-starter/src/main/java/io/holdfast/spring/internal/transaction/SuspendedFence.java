package io.holdfast.spring.internal.transaction;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.internal.hold.Grant;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataAccessResourceFailureException;

/** The rules for relying on the fence of a suspended transaction, for JDBC and R2DBC alike. */
public final class SuspendedFence {
  /** PostgreSQL's SQL state for any statement that follows an error in its transaction. */
  public static final String AFTER_ERROR = "25P02";

  private static final Log log = Log.of(SuspendedFence.class);
  private static final AtomicBoolean warnedOfLocation = new AtomicBoolean();
  private static final AtomicBoolean warnedOfUnchecked = new AtomicBoolean();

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

    /** Takes the result of {@link #query}. */
    public void found(boolean labelled, Grant grant) {
      hidden = !labelled;
      if (hidden) {
        warnOfUnchecked(grant, "it has had an error, and pg_stat_activity hides its session");
      }
    }

    /** Call when the transaction answers again. */
    public void reset() {
      hidden = false;
    }

    /** Returns whether the last match may have been another session, whose end means nothing. */
    public boolean wasHidden() {
      return hidden;
    }
  }

  private SuspendedFence() {}

  /** Returns whether two connections may share a fence table, and warns if they may not. */
  public static boolean mayShareTable(Location suspended, Location current, Grant grant) {
    if (!Objects.equals(suspended.catalog, current.catalog)) {
      return false;
    }
    if (!suspended.equals(current) && warnedOfLocation.compareAndSet(false, true)) {
      log.warn(
          "A transaction relies on the fence for '{}' of one that it has suspended, but their URLs"
              + " or schemas differ. It is not fenced unless both use the same table holdfast_fence."
              + " If they do not, fence only the inner transaction",
          grant.name());
    }
    return true;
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

  /** Returns the failure of the relying transaction's commit. */
  public static RuntimeException lost(Grant grant) {
    return new ConcurrencyFailureException(
        ("cannot commit under '%s': this transaction relied on the fence of a suspended one, which"
                + " the database has ended, probably as idle. Retry it, or fence only the inner transaction")
            .formatted(grant.name()));
  }

  /** Returns the failure of the suspended transaction's commit. */
  public static RuntimeException ended(Grant grant, Throwable cause) {
    return new DataAccessResourceFailureException(
        "cannot commit under '%s': the database ended this transaction while it was suspended; retry it"
            .formatted(grant.name()),
        cause);
  }
}
