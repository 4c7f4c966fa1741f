package io.holdfast.kv.internal;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.time.Scheduler;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A watch that starts again whenever it may have missed an event: after it has failed, after the
 * store has lost history, and after an {@link Error} in its client. Events of an earlier start are
 * discarded. Confined to the supervisor's mailbox, in which the listener runs too.
 */
public final class ReopeningWatch implements Supervisor.Client {
  /** Receives the events of each start. */
  public interface Listener {
    /** Called at each start, before its entries. */
    default void onStart(Bucket bucket) {}

    void onEntry(Entry entry);

    /** Called after the initial entries of each start. */
    default void onSynced(long revision) {}

    /**
     * Called when the events stop until the next start.
     *
     * @param historyLost whether later entries may be older than those already received
     */
    default void onGap(boolean historyLost) {}
  }

  private final Supervisor supervisor;
  private final Supplier<? extends CompletionStage<Bucket>> bucket;
  private final WatchOptions options;
  private final Retry retry;
  private final Listener listener;

  /** Null while the watch is stopped. */
  private @Nullable Attempt attempt;

  /** Creates a watch without starting it. {@code bucket} is called for each start. */
  public ReopeningWatch(
      Supervisor supervisor,
      Supplier<? extends CompletionStage<Bucket>> bucket,
      WatchOptions options,
      Retry retry,
      Listener listener) {
    this.supervisor = supervisor;
    this.bucket = bucket;
    this.options = options;
    this.retry = retry;
    this.listener = listener;
  }

  /**
   * Starts the watch unless it has been started. If the bucket is open already, the watch sees all
   * writes that this client sends after the call.
   */
  public void start() {
    if (attempt == null) {
      supervisor.attach(this);
      open();
    }
  }

  /** Stops the watch until the next {@link #start}. */
  public void stop() {
    supervisor.detach(this);
    if (attempt != null) {
      attempt.end();
      attempt = null;
    }
  }

  private void open() {
    if (attempt != null) {
      attempt.end();
    }
    attempt = new Attempt();
    attempt.begin();
  }

  private void reopen(boolean historyLost) {
    listener.onGap(historyLost);
    if (attempt != null) {
      open();
    }
  }

  @Override
  public void recover(Error cause) {
    if (attempt != null) {
      reopen(false);
    }
  }

  /** Starts again if an error has swallowed the reply or the timer that the watch waits for. */
  @Override
  public void check() {
    if (attempt != null
        && attempt.watch == null
        && nanos() - attempt.begunNanos > Supervisor.REPLY_TIMEOUT.toNanos()) {
      reopen(false);
    }
  }

  private long nanos() {
    return supervisor.scheduler().clock().nanos();
  }

  private final class Attempt implements WatchListener {
    final long begunNanos = nanos();
    @Nullable Watch watch;
    private Scheduler.Cancellation pause = () -> {};

    void begin() {
      var opening = bucket.get().toCompletableFuture();
      if (opening.isDone() && !opening.isCompletedExceptionally()) {
        watchIn(opening.join());
      } else {
        var _ =
            opening.whenComplete((opened, error) ->
                ifCurrent(error == null ? () -> watchIn(opened) : () -> fail(error)));
      }
    }

    private void watchIn(Bucket opened) {
      try {
        watch = opened.watch(options, this);
      } catch (HoldfastException refused) {
        fail(refused);
        return;
      }
      listener.onStart(opened);
    }

    /** Pauses under a new attempt, which discards the remaining events of this one. */
    private void fail(Throwable error) {
      end();
      var next = new Attempt();
      attempt = next;
      next.pause =
          supervisor.scheduler().schedule(retry.failed(error), () -> next.ifCurrent(next::begin));
      listener.onGap(false);
    }

    void end() {
      pause.cancel();
      if (watch != null) {
        watch.close();
      }
    }

    private void ifCurrent(Runnable step) {
      Runnable task =
          () -> {
            if (attempt == this) {
              step.run();
            }
          };
      // A task may send a request, which an interrupted thread cannot.
      if (Thread.currentThread().isInterrupted()) {
        supervisor.mailbox().execute(task);
      } else {
        supervisor.mailbox().run(task);
      }
    }

    @Override
    public void onEntry(Entry entry) {
      try {
        ifCurrent(() -> listener.onEntry(entry));
      } catch (Error e) {
        // The store would only log it, and not deliver the entry again.
        supervisor.failed(e);
      }
    }

    @Override
    public void onSynced(long revision) {
      ifCurrent(() -> {
        retry.succeeded();
        listener.onSynced(revision);
      });
    }

    @Override
    public void onResync(CompactedException why) {
      ifCurrent(() -> reopen(true));
    }

    @Override
    public void onClosed(HoldfastException why) {
      try {
        ifCurrent(() -> fail(why));
      } catch (Error e) {
        supervisor.failed(e);
      }
    }
  }
}
