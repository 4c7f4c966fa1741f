package io.holdfast.raft;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.raft.engine.ReadConfirmation;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries a ReadIndex round while there is no leader or when the leader changes. This is safe because a later attempt covers everything an earlier one would. Thread-safe; only the newest attempt counts.
 */
final class ReadRounds implements Consumer<ReadConfirmation> {
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final Consumer<ReadConfirmation> group;
  private final Scheduler scheduler;
  private final Duration longest;
  private volatile boolean closed;
  private final AtomicReference<@Nullable Try> newest = new AtomicReference<>();

  /**
 * Retries requests to {@code group} for up to {@code longest}.
 */
  ReadRounds(Consumer<ReadConfirmation> group, Scheduler scheduler, Duration longest) {
    this.group = group;
    this.scheduler = scheduler;
    this.longest = longest;
  }

  /**
 * Starts a round. The previous one must have finished.
 */
  @Override
  public void accept(ReadConfirmation round) {
    var first = new Try(round, scheduler.clock().nanos());
    newest.set(first);
    group.accept(first);
  }

  /**
 * Stops further retries.
 */
  void close() {
    closed = true;
  }

  /**
 * Retries immediately, since the old leader may never respond.
 */
  void leaderChanged() {
    Try now = newest.get();
    if (now != null) {
      again(now);
    }
  }

  private void again(Try before) {
    var next = new Try(before.round, before.began);
    if (newest.compareAndSet(before, next)) {
      group.accept(next);
    }
  }

  private final class Try implements ReadConfirmation {
    private final ReadConfirmation round;
    private final long began;

    Try(ReadConfirmation round, long began) {
      this.round = round;
      this.began = began;
    }

    @Override
    public void confirmed() {
      if (newest.compareAndSet(this, null)) {
        round.confirmed();
      }
    }

    @Override
    public void failed(Supplier<UnavailableException> cause) {
      if (!closed && scheduler.clock().nanos() - began < longest.toNanos()) {
        scheduler.schedule(PAUSE, () -> again(this));
      } else if (newest.compareAndSet(this, null)) {
        round.failed(cause);
      }
    }
  }
}
