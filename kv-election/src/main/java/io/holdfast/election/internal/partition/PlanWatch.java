package io.holdfast.election.internal.partition;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Mirrors stored shares, and reopens its watch when that fails. Confined to a worker's mailbox. */
final class PlanWatch {
  private final WorkerContext context;
  private final String filter;
  private final Runnable onChange;
  private final Retry retry;
  private @Nullable Attempt attempt;
  private boolean closed;

  PlanWatch(WorkerContext context, String filter, Runnable onChange) {
    this.context = context;
    this.filter = filter;
    this.onChange = onChange;
    this.retry = new Retry(context, "watch the assignment", this::open);
  }

  /**
   * The shares at one revision.
   *
   * @param shares the share of each member, which the next change modifies
   */
  record View(Map<String, PartitionList> shares, long revision, Bucket bucket) {}

  /** Returns the shares, or null while they are being read. */
  @Nullable View view() {
    return attempt == null ? null : attempt.view;
  }

  /** Starts the watch unless it is running. */
  void open() {
    if (!closed && attempt == null && retry.isDue()) {
      var next = new Attempt();
      attempt = next;
      var opening = context.bucket().get();
      var unused =
          opening.whenComplete((bucket, error) -> next.ifCurrent(() -> next.start(bucket, error)));
    }
  }

  /** Discards the view and reads it again. */
  void reopen() {
    stop();
    open();
  }

  void close() {
    closed = true;
    stop();
  }

  private void stop() {
    if (attempt != null && attempt.watch != null) {
      attempt.watch.close();
    }
    attempt = null;
  }

  private final class Attempt implements WatchListener {
    private final Map<String, PartitionList> shares = new HashMap<>();
    private @Nullable Bucket bucket;
    private @Nullable Watch watch;
    private @Nullable View view;

    void ifCurrent(Runnable step) {
      context.run(
          () -> {
            if (attempt == this) {
              step.run();
            }
          });
    }

    void start(Bucket opened, @Nullable Throwable error) {
      if (error != null) {
        failed(error);
        return;
      }
      bucket = opened;
      try {
        watch = opened.watch(WatchOptions.matching(filter), this);
      } catch (HoldfastException e) {
        failed(e);
      }
    }

    private void failed(Throwable error) {
      stop();
      retry.failed(error);
    }

    @Override
    public void onEntry(Entry entry) {
      context.supervisor().guard(() -> ifCurrent(() -> apply(entry))).run();
    }

    private void apply(Entry entry) {
      String member = context.keys().memberOf(entry.key());
      if (entry.isMarker()) {
        shares.remove(member);
      } else {
        shares.put(
            member,
            Objects.requireNonNullElse(PartitionList.read(entry.value()), PartitionList.EMPTY));
      }
      if (view != null) {
        publish(entry.revision());
      }
    }

    @Override
    public void onSynced(long revision) {
      ifCurrent(
          () -> {
            retry.succeeded();
            publish(revision);
          });
    }

    private void publish(long revision) {
      view = new View(shares, revision, Objects.requireNonNull(bucket));
      onChange.run();
    }

    @Override
    public void onResync(CompactedException reason) {
      ifCurrent(PlanWatch.this::reopen);
    }

    @Override
    public void onClosed(HoldfastException reason) {
      ifCurrent(() -> failed(reason));
    }
  }
}
