package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Waiting;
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
import java.util.function.Consumer;

/** Combines several holds so that they end together. Thread-safe. */
final class HeldLocks implements MultiHold {
  private final Session session;
  private final List<HeldLock> holds;
  private final Map<String, FencingToken> tokens;
  private final String names;
  private final StateCallbacks callbacks;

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
    if (!holds.stream().allMatch(HeldLock::isOver)) {
      holds.forEach(HeldLock::releaseUnclaimed);
    }
  }

  private List<CompletableFuture<ReleaseOutcome>> releaseAll() {
    return holds.stream().map(HeldLock::releaseAsync).toList();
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
    return holds.stream().allMatch(HeldLock::held);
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
    callbacks.publish(ending());
    var released = releaseAll();
    return CompletableFuture.allOf(released.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> outcome(released.stream().map(CompletableFuture::join).toList()));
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
