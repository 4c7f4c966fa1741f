package io.holdfast.election.internal;

import io.holdfast.election.Candidacy;
import io.holdfast.election.LeaderTask;
import io.holdfast.election.RunPolicy;
import io.holdfast.election.TermListener;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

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
        election, value, new TermCallbacks(election.name(), listener, options.scheduler()));
  }

  Candidacy start(MutexElection election, Bytes value, LeaderTask task, RunPolicy policy) {
    return start(election, value, new TermTask(task, policy, options));
  }

  /** Starts a candidacy that has no meters of its own. */
  public Candidacy start(Locks locks, Role role, Bytes value, TermHandler terms) {
    return start(new MutexElection(locks, role, ElectionListener.NONE, this), value, terms);
  }

  private Candidacy start(MutexElection election, Bytes value, TermHandler terms) {
    var candidacy = new CandidacyHandle(election, value, terms, options, open::remove);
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
