package io.holdfast.locks.internal.session;

import io.holdfast.kv.Entry;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Watches the keys that block a waiter, and polls as well, so that a lost event only delays it. By
 * default it polls once per lease TTL; subclasses change the timing. Confined to the session's
 * mailbox.
 */
public class KeyWatcher {
  protected final Session session;
  private final Consumer<Entry> onChange;
  private final Runnable onPoll;
  private final Runnable onGap;
  private Scheduler.Cancellation timer = () -> {};
  private long timerId;
  private List<String> watched = List.of();
  private long readRevision;
  private long eventRevision;
  private @Nullable LockWatch watch;

  /**
   * Creates an idle watcher.
   *
   * @param onChange called when a watched key changes
   * @param onPoll called when the waiter should reread the store
   * @param onGap called when the watch ends or may have missed events
   */
  public KeyWatcher(Session session, Consumer<Entry> onChange, Runnable onPoll, Runnable onGap) {
    this.session = session;
    this.onChange = onChange;
    this.onPoll = onPoll;
    this.onGap = onGap;
  }

  /** Reports changes of matching keys after {@code revision}, at which the waiter read them. */
  public void waitFor(List<String> filters, long revision) {
    readRevision = revision;
    // An event that arrived during the read may be newer than its result and must be replayed.
    if (!isWatching(filters) || eventRevision > revision) {
      closeWatch();
      watched = filters;
      eventRevision = revision;
      var options =
          WatchOptions.matching(filters.toArray(String[]::new))
              .withoutValues()
              .from(WatchOptions.Start.from(revision + 1));
      watch = LockWatch.open(session, options, this::onEntry, () -> {}, this::onWatchFailure);
    }
    schedulePoll();
  }

  /** Only polls, for a waiter that receives the events after {@code revision} in another way. */
  protected final void pollOnly(long revision) {
    readRevision = revision;
    closeWatch();
    schedulePoll();
  }

  /** Stops watching and polling until the next {@link #waitFor}. */
  public void end() {
    cancelTimer();
    closeWatch();
  }

  protected void schedulePoll() {
    schedule(session.options.leaseTtl(), this::poll);
  }

  protected final void poll() {
    onPoll.run();
  }

  protected void onEntry(Entry entry) {
    eventRevision = Math.max(eventRevision, entry.revision());
    if (entry.revision() > readRevision) {
      onChange.accept(entry);
    }
  }

  protected final boolean isWatching(List<String> filters) {
    return watched.equals(filters);
  }

  /** Replaces the pending timer. */
  protected final void schedule(Duration delay, Runnable task) {
    cancelTimer();
    long id = timerId;
    // A cancelled timer may already be queued in the mailbox.
    timer =
        session.after(
            delay,
            () -> {
              if (id == timerId) {
                task.run();
              }
            });
  }

  protected final void cancelTimer() {
    timerId++;
    timer.cancel();
  }

  private void onWatchFailure() {
    cancelTimer();
    closeWatch();
    onGap.run();
  }

  private void closeWatch() {
    watched = List.of();
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }
}
