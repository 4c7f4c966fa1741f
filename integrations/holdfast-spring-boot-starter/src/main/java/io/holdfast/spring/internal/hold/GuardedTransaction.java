package io.holdfast.spring.internal.hold;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.internal.rows.FenceRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A blocking or reactive transaction and the grants that it depends on. It keeps them until it
 * ends, and commits only while all are held. Thread-safe.
 */
public final class GuardedTransaction {
  private record Row(Object database, FenceRows rows, FencingToken token) {}

  public final OpenTransactions owner;

  /** The resources that Spring has bound while this transaction is not suspended. */
  public final List<?> connections;

  private final Set<Grant> grants = new LinkedHashSet<>();
  private final Map<Grant.Key, Grant> kept = new HashMap<>();
  private final Set<Row> fenced = new HashSet<>();
  private boolean committing;
  private boolean ended;

  GuardedTransaction(OpenTransactions owner, List<?> connections) {
    this.owner = owner;
    this.connections = connections;
  }

  public synchronized boolean hasGrants() {
    return !grants.isEmpty();
  }

  /** Makes this transaction depend on a grant. Returns false if either has ended. */
  public synchronized boolean join(Grant grant) {
    if (ended || (!grants.contains(grant) && !grant.tryEnter())) {
      return false;
    }
    grants.add(grant);
    grant.guardsTransaction = true;
    return true;
  }

  /** Joins the grants of a call and of those around it. */
  public void joinAll(@Nullable Call innermost) {
    Call.chain(innermost).forEach(call -> join(call.grant()));
  }

  /** Calls {@link #joinAll}, and lets later calls in this transaction share the grants. */
  public synchronized void keepAll(@Nullable Call innermost) {
    for (Call call : Call.chain(innermost)) {
      if (join(call.grant()) && call.grant().key != null) {
        kept.put(call.grant().key, call.grant());
      }
    }
  }

  synchronized @Nullable Grant kept(Grant.Key key) {
    return kept.getOrDefault(key, kept.get(key.stronger()));
  }

  /**
   * Prepares to fence this transaction. Returns false if a transaction that it has suspended
   * already locks the fence's row with the same token: that one protects both.
   */
  public boolean needsFence(Object database, Grant grant) {
    if (grant.key != null && !grant.key.isExclusive()) {
      throw new IllegalStateException(
          "cannot fence '%s': concurrent holders would reject each other; use a mutex or a write lock"
              .formatted(grant.name()));
    }
    join(grant);
    grant.check();
    var row = new Row(database, grant.rows, grant.token);
    return owner.list().stream().noneMatch(other -> other != this && other.locks(row));
  }

  private synchronized boolean locks(Row row) {
    return fenced.contains(row);
  }

  /** Records that the fence's row is locked. The wait for it may have outlasted the grant. */
  public synchronized void fenced(Object database, Grant grant) {
    fenced.add(new Row(database, grant.rows, grant.token));
    grant.check();
  }

  /** A rollback to a savepoint can unlock rows. */
  public synchronized void forgetFences() {
    fenced.clear();
  }

  /** Returns a future that completes once every grant is known to be held or not. */
  public synchronized CompletableFuture<Void> whenCertain() {
    return CompletableFuture.allOf(
        grants.stream().map(Grant::whenCertain).toArray(CompletableFuture<?>[]::new));
  }

  /** Blocks until the last check can be made, and makes it. */
  public void awaitCommit() {
    whenCertain().join();
    beginCommit();
  }

  /** Makes the last check. From here on, cancelling the work no longer prevents its commit. */
  public synchronized void beginCommit() {
    // Marking first means that a concurrent loss either sees the mark or fails the check.
    committing = true;
    grants.forEach(grant -> grant.reachedCommit = true);
    grants.forEach(Grant::check);
  }

  /** Records a commit that was not read-only, so that a later loss does not deny it. */
  public synchronized void committedWrites() {
    grants.forEach(grant -> grant.committedWrites = true);
  }

  public synchronized boolean hasEnded() {
    return ended;
  }

  public synchronized boolean isCommitting() {
    return committing;
  }

  /** Ends the transaction, and returns the grants to exit. Later calls return none. */
  public List<Grant> end() {
    owner.list().remove(this);
    synchronized (this) {
      List<Grant> used = ended ? List.of() : new ArrayList<>(grants);
      ended = true;
      return used;
    }
  }
}
