package io.holdfast.spring.internal.method;

import io.holdfast.election.Candidacy;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Whether an instance has joined the election, and what its calls wait for. Thread-safe. */
final class Participation {
  enum State {
    STOPPED,
    /** The first call joins, and waits for a leader. */
    JOINS_AT_FIRST_CALL,
    /** The first call waits for a leader, because skipping it could lose a daily run. */
    JOINED_AND_FIRST_CALL_WAITS,
    JOINED
  }

  private final Supplier<Candidacy> join;
  private final BooleanSupplier leads;
  private final Consumer<CompletableFuture<Void>> limitWait;

  /** Written under this object's monitor, and after {@link #decided}. */
  private volatile State state = State.STOPPED;

  private volatile CompletableFuture<Void> decided = CompletableFuture.completedFuture(null);
  private @Nullable Candidacy candidacy;

  /** {@code limitWait} completes its argument when another instance leads, or at a timeout. */
  Participation(
      Supplier<Candidacy> join,
      BooleanSupplier leads,
      Consumer<CompletableFuture<Void>> limitWait) {
    this.join = join;
    this.leads = leads;
    this.limitWait = limitWait;
  }

  synchronized void start(State initial) {
    state = initial;
    if (initial != State.JOINS_AT_FIRST_CALL) {
      candidacy = join.get();
    }
  }

  /** Returns what a call waits for. Later calls share the wait of the first. */
  CompletableFuture<Void> beginCall() {
    if (awaitsFirstCall()) {
      beginFirstCall();
    }
    return decided;
  }

  private boolean awaitsFirstCall() {
    State now = state;
    return now == State.JOINS_AT_FIRST_CALL || now == State.JOINED_AND_FIRST_CALL_WAITS;
  }

  private synchronized void beginFirstCall() {
    if (awaitsFirstCall()) {
      decided = new CompletableFuture<>();
      if (state == State.JOINS_AT_FIRST_CALL) {
        candidacy = join.get();
      } else if (leads.getAsBoolean()) {
        elected();
      }
      state = State.JOINED;
      limitWait.accept(decided);
    }
  }

  /** Ends the wait. Call this once {@code leads} is true. */
  void elected() {
    decided.complete(null);
  }

  /** Ends the wait, and leaves the election. */
  synchronized CompletableFuture<Void> stop() {
    state = State.STOPPED;
    decided.complete(null);
    Candidacy ending = candidacy;
    candidacy = null;
    return ending == null ? CompletableFuture.completedFuture(null) : ending.closeAsync();
  }

  boolean isStopped() {
    return state == State.STOPPED;
  }
}
