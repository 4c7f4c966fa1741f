package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.Durations;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.session.KeyWatcher;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A watcher for mutex waiters. They normally receive the lock by hand-over and need a watch only if
 * a predecessor's lease ends. To keep short waits cheap, it opens after a tenth of the TTL, at most
 * one second, or earlier if {@link HolderLeaseProbe} finds the holder's lease about to expire.
 */
final class DeferredKeyWatcher extends KeyWatcher {
  private static final int TTL_DIVISOR = 10;
  private static final Duration MAX_DELAY = Duration.ofSeconds(1);

  private final String ticket;
  private final HolderLeaseProbe probe;
  private Duration maxDelay = MAX_DELAY;
  private String predecessor = "";
  private boolean delayStarted;
  private boolean delayElapsed;
  private boolean ended;

  DeferredKeyWatcher(
      Session session,
      LockKeys keys,
      String ticket,
      Consumer<Entry> onHolder,
      Runnable onPoll,
      Consumer<Entry> onChange,
      Runnable onGap) {
    super(session, onChange, onPoll, onGap);
    this.ticket = ticket;
    this.probe = new HolderLeaseProbe(session, keys, ticket, onHolder);
  }

  /** Waits for a change of {@code key} after {@code revision}. */
  void waitFor(String key, long revision) {
    if (delayElapsed) {
      predecessor = key;
      waitFor(List.of(key), revision);
    } else if (!delayStarted) {
      delayStarted = true;
      startDelay();
    }
  }

  /** Shortens the delay, for a waiter that replaces one that was cancelled. */
  void shortenDelay() {
    maxDelay = HolderLeaseProbe.DELAY;
  }

  /** Skips the delay on the next wait. */
  void watchAtOnce() {
    delayElapsed = true;
  }

  private void startDelay() {
    Duration tenth = session.options.leaseTtl().dividedBy(TTL_DIVISOR);
    Duration delay = Durations.min(tenth, maxDelay);
    if (delay.compareTo(HolderLeaseProbe.DELAY) <= 0) {
      schedule(delay, this::endDelay);
    } else {
      schedule(
          HolderLeaseProbe.DELAY,
          () -> {
            schedule(delay.minus(HolderLeaseProbe.DELAY), this::endDelay);
            probe.check(delay, this::endDelay);
          });
    }
  }

  private void endDelay() {
    if (!ended && !delayElapsed) {
      delayElapsed = true;
      cancelTimer();
      poll();
    }
  }

  @Override
  protected void schedulePoll() {
    schedule(
        session.options.leaseTtl(),
        () ->
            session.request(
                bucket -> bucket.entriesAsync(predecessor, ticket),
                found -> onChecked(found.items().size() == 2),
                error -> onChecked(false)));
  }

  private void onChecked(boolean bothExist) {
    if (ended) {
      return;
    }
    if (bothExist) {
      schedulePoll();
    } else {
      poll();
    }
  }

  @Override
  public void end() {
    ended = true;
    super.end();
  }
}
