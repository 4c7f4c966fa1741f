package io.holdfast.election.internal;

import io.holdfast.election.Candidacy;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.Supervisor;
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
  final LocksOptions options;
  private final Set<TermLoop> open = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  public Candidacies(LocksOptions options) {
    this.options = options;
  }

  /** Starts one of many candidacies that share a mailbox and a timer, and have no meters. */
  public TermLoop start(Locks locks, Role role, Bytes value, TermHandler terms, Supervisor shared) {
    var election = new MutexElection(locks, role, ElectionListener.NONE, this);
    var loop = admit(new TermLoop(election, value, terms, options, shared, open::remove));
    loop.begin();
    return loop;
  }

  /** Starts a candidacy that has a supervisor of its own. */
  Candidacy start(MutexElection election, Bytes value, TermHandler terms) {
    var own = new Supervisor("the candidacy in " + election.role.place(), options.scheduler());
    var loop = admit(new TermLoop(election, value, terms, options, own, this::closeSupervised));
    own.start(loop);
    loop.begin();
    return new CandidacyHandle(loop, options);
  }

  private void closeSupervised(TermLoop candidacy) {
    open.remove(candidacy);
    candidacy.supervisor().close();
  }

  private TermLoop admit(TermLoop candidacy) {
    open.add(candidacy);
    if (closed) {
      open.remove(candidacy);
      throw new UnavailableException(
          "cannot campaign in election '%s': the election client is closed"
              .formatted(candidacy.role().lock()));
    }
    return candidacy;
  }

  /**
   * Closes all candidacies, and completes when each has released its leadership, except one whose
   * work the calling thread does. Idempotent.
   */
  public CompletableFuture<Void> closeAsync() {
    closed = true;
    return CompletableFuture.allOf(
        open.stream().map(TermLoop::closeForCaller).toArray(CompletableFuture<?>[]::new));
  }
}
