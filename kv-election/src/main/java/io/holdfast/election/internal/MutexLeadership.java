package io.holdfast.election.internal;

import io.holdfast.election.Leadership;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.locks.GuardedBucket;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.locks.internal.hold.HoldWork;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A leadership term backed by a mutex hold. Thread-safe. */
public final class MutexLeadership implements Leadership {
  private final MutexHandle held;
  private volatile boolean steppingDown;
  private volatile LockStatus.@Nullable Waiter successor;

  MutexLeadership(MutexHandle held) {
    this.held = held;
  }

  /** Returns the hold behind a term that a {@link TermHandler} has received. */
  public static MutexHandle holdOf(Leadership term) {
    return ((MutexLeadership) term).held;
  }

  @Override
  public String election() {
    return held.name();
  }

  @Override
  public FencingToken epoch() {
    return held.token();
  }

  /** Keeps a closing client from handing over before the term's work has stopped. */
  void keepUntilResigned() {
    HoldWork.of(held).beginSupervised();
  }

  /** Stops leading locally but keeps the mutex, so that no successor starts yet. */
  void stepDown() {
    steppingDown = true;
  }

  /** Selects the successor for a later resignation. */
  void prefer(LockStatus.Waiter next) {
    successor = next;
  }

  @Override
  public boolean isLeader() {
    return !steppingDown && held.held();
  }

  @Override
  public boolean isExclusive() {
    return held.held();
  }

  @Override
  public Duration safeFor() {
    return steppingDown ? Duration.ZERO : held.safeFor();
  }

  @Override
  public GuardedBucket guard(Bucket bucket) {
    return new GuardedBucket(bucket, held);
  }

  @Override
  public HoldState state() {
    return held.state();
  }

  @Override
  public void onLost(Consumer<LossReason> listener) {
    held.onLost(listener);
  }

  @Override
  public void onState(Consumer<HoldState> listener) {
    held.onState(listener);
  }

  @Override
  public CompletableFuture<Void> proclaimAsync(Bytes value) {
    return held.updateValueAsync(value);
  }

  @Override
  public CompletableFuture<ReleaseOutcome> resignAsync() {
    LockStatus.Waiter next = successor;
    return next == null ? held.releaseAsync() : held.releaseToAsync(next);
  }

  @Override
  public ReleaseOutcome resign() throws InterruptedException {
    return held.release();
  }

  @Override
  public void close() {
    held.close();
  }

  @Override
  public String toString() {
    return "Leadership[election=" + election() + ", epoch=" + epoch() + "]";
  }
}
