package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Futures;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.MultiHold;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.HoldWaits;
import io.holdfast.locks.internal.hold.StateCallbacks;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Combines several holds so that they end together. Thread-safe. */
final class HeldLocks implements MultiHold {
  private final Session session;
  private final List<HeldLock> holds;
  private final Map<String, FencingToken> tokens;
  private final String names;
  private final StateCallbacks callbacks;

  /**
   * Set by the holder's release. From then on, a transaction or a later call may have the holds.
   */
  private final AtomicBoolean releasing = new AtomicBoolean();

  private final CompletableFuture<ReleaseOutcome> released = new CompletableFuture<>();

  private HeldLocks(Session session, List<HeldLock> holds) {
    this.session = session;
    this.holds = holds;
    var byName = new LinkedHashMap<String, FencingToken>();
    holds.forEach(hold -> byName.put(hold.name(), hold.token()));
    this.tokens = Collections.unmodifiableMap(byName);
    this.names = String.join("', '", tokens.keySet());
    this.callbacks = new StateCallbacks(names, session.scheduler, session::runOutside);
  }

  /** Combines {@code holds} and starts tracking their states. */
  static HeldLocks of(Session session, List<HeldLock> holds) {
    var inOrder = Comparator.comparing((HeldLock hold) -> hold.keys().lock());
    var all = new HeldLocks(session, holds.stream().sorted(inOrder).toList());
    all.holds.forEach(hold -> hold.addStateListener(state -> all.follow(hold, state)));
    return all;
  }

  List<HeldLock> holds() {
    return holds;
  }

  private void follow(HeldLock hold, HoldState state) {
    if (state instanceof HoldState.Lost) {
      callbacks.publish(state);
      // Give the holder the safety margin to stop before releasing the other locks.
      session.after(hold.margin(), this::releaseOthers);
    } else if (state instanceof HoldState.Released) {
      releaseOthers();
    }
  }

  private void releaseOthers() {
    if (!releasing.get() && !holds.stream().allMatch(HeldLock::isOver)) {
      holds.forEach(HeldLock::releaseUnclaimed);
    }
  }

  /** One that fails must not keep the others from being released. */
  private List<CompletableFuture<ReleaseOutcome>> releaseAll() {
    var start = CompletableFuture.allOf();
    return holds.stream().map(hold -> start.thenCompose(now -> hold.releaseAsync())).toList();
  }

  @Override
  public Map<String, FencingToken> tokens() {
    return tokens;
  }

  @Override
  public FencingToken token(String name) {
    var token = tokens.get(name);
    if (token == null) {
      throw new InvalidArgumentException(
          "this multi-lock has no '" + name + "', only " + tokens.keySet());
    }
    return token;
  }

  @Override
  public boolean held() {
    return !releasing.get() && holds.stream().allMatch(HeldLock::held);
  }

  @Override
  public Duration safeFor() {
    return Collections.min(holds.stream().map(HeldLock::safeFor).toList());
  }

  @Override
  public void onLost(Consumer<LossReason> listener) {
    callbacks.onLost(session.context.around(listener));
  }

  @Override
  public CompletionStage<LossReason> lost() {
    return session.context.around(callbacks.lost());
  }

  @Override
  public ReleaseOutcome release() throws InterruptedException {
    return Waiting.on(releaseAsync());
  }

  @Override
  public CompletableFuture<ReleaseOutcome> releaseAsync() {
    if (releasing.compareAndSet(false, true)) {
      callbacks.publish(ending());
      var each = releaseAll();
      Futures.forward(
          CompletableFuture.allOf(each.toArray(CompletableFuture<?>[]::new))
              .thenApply(done -> outcome(each.stream().map(CompletableFuture::join).toList())),
          released);
    }
    return session.context.around(released.copy());
  }

  /** Returns the final state, including a loss that listeners have not seen yet. */
  private HoldState ending() {
    return holds.stream()
        .map(HeldLock::state)
        .filter(HoldState.Lost.class::isInstance)
        .findFirst()
        .orElseGet(HoldState.Released::new);
  }

  private static ReleaseOutcome outcome(List<ReleaseOutcome> each) {
    if (each.contains(ReleaseOutcome.LOST)) {
      return ReleaseOutcome.LOST;
    }
    return each.contains(ReleaseOutcome.HANDED_OVER)
        ? ReleaseOutcome.HANDED_OVER
        : ReleaseOutcome.RELEASED;
  }

  @Override
  public void close() {
    HoldWaits.awaitQuietly(this::releaseAsync, names, session.options.closeTimeout());
  }
}
