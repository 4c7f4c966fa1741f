package io.holdfast.config.internal.view;

import io.holdfast.config.ConfigView;
import io.holdfast.config.ConfigView.State;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.Futures;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Notifies callers waiting for a view's first load, or falls back to the local copy on timeout.
 * Also holds back the reads that come before it. Thread-safe.
 */
final class Readiness {
  private final ConfigView view;
  private final String bucket;
  private final Scheduler scheduler;
  private final CompletableFuture<State> loaded = new CompletableFuture<>();
  private final FirstAnswer answer;
  private volatile boolean readable;

  Readiness(ConfigView view, String bucket, Scheduler scheduler, Duration loadTimeout) {
    this.answer = new FirstAnswer(scheduler.clock(), loadTimeout);
    this.view = view;
    this.bucket = bucket;
    this.scheduler = scheduler;
  }

  boolean isLoaded() {
    return loaded.isDone();
  }

  void loaded() {
    loaded.complete(State.CURRENT);
  }

  /** Returns whether the store or the local copy has said which keys exist. */
  boolean isReadable() {
    return readable;
  }

  void readable() {
    readable = true;
    answer.release();
  }

  /** Waits until the view is readable, or throws. */
  void awaitReadable() {
    if (!readable) {
      answer.await();
      if (!readable) {
        throw notLoaded();
      }
    }
  }

  UnavailableException notLoaded() {
    return new UnavailableException(
        "bucket '%s' has not been loaded%s: check the store, and call ready() before reading on one of Holdfast's threads; to start without the store, set ConfigOptions.localCopy"
            .formatted(bucket, view.problem().map(problem -> " (" + problem + ")").orElse("")));
  }

  void closed() {
    answer.release();
    loaded.completeExceptionally(
        new UnavailableException(
            "the view of bucket '" + bucket + "' was closed before it had loaded"));
  }

  /** Implements {@link ConfigView#readyAsync}. */
  CompletableFuture<State> within(Duration timeout, HistoryLookup lookup) {
    var ready = new CompletableFuture<State>();
    var timer = scheduler.schedule(timeout, () -> onTimeout(ready, timeout));
    // Uses a separate mailbox because the caller's dependent stages may block.
    var _ =
        loaded
            .thenCompose(state -> lookup.finished().thenApply(searched -> state))
            .whenCompleteAsync(
                (state, closed) -> {
                  timer.cancel();
                  Futures.settle(ready, state, closed);
                },
                new Mailbox(scheduler));
    return ready;
  }

  private void onTimeout(CompletableFuture<State> ready, Duration timeout) {
    State now = view.state();
    if (now != State.LOADING) {
      ready.complete(now);
      return;
    }
    ready.completeExceptionally(
        new UnavailableException(
            "bucket '"
                + bucket
                + "' could not be read within "
                + DurationText.display(timeout)
                + ", and there is no local copy"
                + view.problem().map(problem -> ": " + problem).orElse("")));
  }
}
