package io.holdfast.config.internal.view;

import io.holdfast.config.internal.history.BucketHistory;
import io.holdfast.config.internal.sync.BucketOpener;
import io.holdfast.config.internal.sync.FailureMessages;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.Mailbox;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds the last valid values of settings that were already invalid when the view first read them.
 * One request serves all of them, and a failed one is repeated at the view's next listing. Confined
 * to the view's mailbox, except for {@link #read} and {@link #finished}.
 */
final class HistoryLookup {
  private static final Log log = Log.of(HistoryLookup.class);

  private final BucketOpener opener;
  private final List<String> filters;
  private final Mailbox mailbox;
  private final List<BoundValue<?>> values;
  private final Runnable afterwards;
  private CompletionStage<Void> search = CompletableFuture.completedFuture(null);
  private boolean reading;
  private boolean warned;

  HistoryLookup(
      BucketOpener opener,
      List<String> filters,
      Mailbox mailbox,
      List<BoundValue<?>> values,
      Runnable afterwards) {
    this.opener = opener;
    this.filters = filters;
    this.mailbox = mailbox;
    this.values = values;
    this.afterwards = afterwards;
  }

  CompletionStage<BucketHistory> read() {
    return CompletableFuture.completedFuture(opener)
        .thenCompose(BucketOpener::open)
        .thenCompose(bucket -> BucketHistory.of(bucket, filters));
  }

  /** Reads the history if a value needs it. */
  void start() {
    if (reading || values.stream().noneMatch(BoundValue::needsHistory)) {
      return;
    }
    reading = true;
    search =
        read()
            .handleAsync(
                (history, failure) -> {
                  reading = false;
                  if (history == null) {
                    failed(FailureMessages.text(failure));
                  } else {
                    found(history);
                  }
                  return null;
                },
                mailbox);
  }

  /** Returns a stage that completes when the values bound so far no longer wait for a search. */
  CompletionStage<Void> finished() {
    return CompletableFuture.supplyAsync(() -> search, mailbox)
        .thenCompose(running -> running.exceptionally(failure -> null));
  }

  private void found(BucketHistory history) {
    List<Runnable> notifications =
        values.stream()
            .filter(BoundValue::needsHistory)
            .map(value -> value.recover(history.substitutes(value.keys()::contains)))
            .toList();
    notifications.forEach(Runnable::run);
    afterwards.run();
  }

  private void failed(String why) {
    if (!warned) {
      log.warn(
          "Cannot read the last valid values from the history of bucket '{}', retrying: {}",
          opener.name(),
          why);
    }
    warned = true;
    values.forEach(BoundValue::stopWaiting);
  }
}
