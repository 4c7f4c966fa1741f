package io.holdfast.election.internal;

import io.holdfast.election.Candidacy;
import io.holdfast.election.LeaderTask;
import io.holdfast.election.RunPolicy;
import io.holdfast.election.TermListener;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The open candidacies of one client. Thread-safe: a candidacy is added before the closed flag is
 * read, and closing sets the flag before it reads the set.
 */
public final class Candidacies {
  private final LocksOptions options;
  private final Set<CandidacyHandle> open = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  public Candidacies(LocksOptions options) {
    this.options = options;
  }

  Candidacy start(MutexElection election, Bytes value, TermListener listener) {
    return start(
        election, value, new TermCallbacks(election.name(), listener, options.scheduler()), null);
  }

  Candidacy start(MutexElection election, Bytes value, LeaderTask task, RunPolicy policy) {
    return start(election, value, new TermTask(task, policy, options), null);
  }

  /** Starts one of many candidacies that share a mailbox and a timer, and have no meters. */
  public CandidacyHandle start(
      Locks locks, Role role, Bytes value, TermHandler terms, Supervisor shared) {
    return start(new MutexElection(locks, role, ElectionListener.NONE, this), value, terms, shared);
  }

  private CandidacyHandle start(
      MutexElection election, Bytes value, TermHandler terms, @Nullable Supervisor shared) {
    var candidacy = new CandidacyHandle(election, value, terms, options, shared, open::remove);
    open.add(candidacy);
    if (closed) {
      open.remove(candidacy);
      throw new UnavailableException(
          "cannot campaign in election '" + election.name() + "': the election client is closed");
    }
    candidacy.begin();
    return candidacy;
  }

  /**
   * Closes all candidacies, and completes when each has released its leadership, except one whose
   * work the calling thread does. Idempotent.
   */
  public CompletableFuture<Void> closeAsync() {
    closed = true;
    return CompletableFuture.allOf(
        open.stream().map(CandidacyHandle::closeForCaller).toArray(CompletableFuture<?>[]::new));
  }
}
