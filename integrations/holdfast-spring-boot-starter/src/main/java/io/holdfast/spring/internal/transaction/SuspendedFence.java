package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataAccessResourceFailureException;

/**
 * The rule for relying on the fence of a suspended transaction. The JDBC and R2DBC classes send the
 * statements, and this one judges their results. Thread-safe.
 *
 * <p>An inner transaction would wait for the suspended one at the fence's row. It therefore relies
 * on that fence if it is verified to be in place in the same table, and checks it again before it
 * commits. If the fence is gone or elsewhere, it takes its own. If that is unknown, it is refused.
 */
public final class SuspendedFence {
  /** PostgreSQL's SQL state for any statement that follows an error in its transaction. */
  private static final String AFTER_ERROR = "25P02";

  /**
   * Where a connection looks for the fence table.
   *
   * @param details the table and the server; may contain a password
   */
  public record Location(@Nullable String catalog, String details) {
    /** Returns a query for both components. On MySQL, it does not begin a snapshot. */
    public static Optional<String> query(String product) {
      return Optional.ofNullable(
          switch (product) {
            case "MySQL", "MariaDB" -> "SELECT DATABASE(), CONCAT(@@hostname, ':', @@port)";
            case "PostgreSQL" ->
                "SELECT CURRENT_CATALOG, CONCAT_WS(':', to_regclass('holdfast_fence')::oid,"
                    + " inet_server_port(), EXTRACT(EPOCH FROM pg_postmaster_start_time()))";
            case "H2" ->
                "SELECT DATABASE(), CONCAT(DATABASE_PATH(), ':', (SELECT table_schema"
                    + " FROM information_schema.tables WHERE UPPER(table_name) = 'HOLDFAST_FENCE'"
                    + " ORDER BY table_schema = SCHEMA() DESC, table_schema LIMIT 1))";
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

    /** Fails in that transaction, but labels its session. */
    public String label() {
      return "SELECT 1 /* " + id + " */";
    }

    /** Has a row for another transaction if that session is seen to lock its fence table. */
    public String query() {
      return "SELECT TRUE FROM pg_locks JOIN pg_stat_activity USING (pid)"
          + " WHERE datname = CURRENT_CATALOG AND mode = 'RowExclusiveLock'"
          + " AND relation = to_regclass('holdfast_fence') AND pid <> pg_backend_pid()"
          + " AND query LIKE '%"
          + id
          + "%' LIMIT 1";
    }
  }

  private final GuardedTransaction transaction;
  private final Grant grant;

  /** Takes the suspended transaction. */
  public SuspendedFence(GuardedTransaction transaction, Grant grant) {
    this.transaction = transaction;
    this.grant = grant;
  }

  /** Returns the refusal for a transaction that cannot be queried. */
  public IllegalStateException unverifiable(String cause) {
    return new IllegalStateException(
        ("cannot fence '%s': a suspended transaction has the same fence, and it cannot be verified"
                + " because %s. Fence only the inner transaction")
            .formatted(grant.name(), cause));
  }

  /** Returns whether a failed query calls for a {@link LockSearch}, rather than {@link #ended}. */
  public static boolean mayStillLock(@Nullable String sqlState) {
    return AFTER_ERROR.equals(sqlState);
  }

  /** Makes the commit fail of a transaction that the database has ended. */
  public void ended(Throwable cause) {
    transaction.endedByDatabase(
        new DataAccessResourceFailureException(
            "cannot commit under '%s': the database ended this transaction while it was suspended; retry it"
                .formatted(grant.name()),
            cause));
  }

  /**
   * Fails the inner commit if the fence is gone. One taken only now could miss an older holder's
   * write.
   */
  public void checkCommit(boolean inPlace) {
    if (!inPlace) {
      throw new ConcurrencyFailureException(
          ("cannot commit under '%s': this transaction relied on the fence of a suspended one, which"
                  + " the database has ended, probably as idle. Retry it, or fence only the inner transaction")
              .formatted(grant.name()));
    }
  }
}
