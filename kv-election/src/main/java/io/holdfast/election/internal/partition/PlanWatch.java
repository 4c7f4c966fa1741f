package io.holdfast.election.internal.partition;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.ReopeningWatch;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Mirrors stored shares. Confined to a worker's mailbox. */
final class PlanWatch implements ReopeningWatch.Listener {
  private final WorkerContext context;
  private final Runnable onChange;
  private final ReopeningWatch watch;
  private Map<String, PartitionList> shares = new HashMap<>();
  private @Nullable Bucket bucket;
  private @Nullable View view;
  private long entryRevision;

  PlanWatch(WorkerContext context, String filter, Runnable onChange) {
    this.context = context;
    this.onChange = onChange;
    var options = WatchOptions.matching(filter);
    var retry = context.retry("watch the assignment");
    this.watch = new ReopeningWatch(context.supervisor(), context.bucket(), options, retry, this);
  }

  /**
   * The shares at one revision.
   *
   * @param shares the share of each member, which the next change modifies
   */
  record View(Map<String, PartitionList> shares, long revision, Bucket bucket) {
    Set<String> shareOf(String member) {
      return shares.getOrDefault(member, PartitionList.EMPTY).partitions();
    }
  }

  /** Returns the shares, or null while they are being read. */
  @Nullable View view() {
    return view;
  }

  /** Starts the watch unless it is running. */
  void open() {
    watch.start();
  }

  /**
   * Reserves the share of a leaving member, which must be the only one watched. The planner does
   * the same, but there is none if all workers stop. A failure only lengthens the reservation.
   *
   * @param ownList what the member lists; its start counts even if no planner has seen it
   */
  CompletableFuture<?> reserve(String member, PartitionList ownList) {
    PartitionList share = shares.get(member);
    if (bucket == null || share == null || share.restartDelay().isZero()) {
      return CompletableFuture.completedFuture(null);
    }
    var now = context.options().scheduler().clock().wallTime();
    var reserved = ownList.share(share.partitions(), share).reservedFrom(now);
    return bucket
        .updateAsync(context.keys().plan(member), reserved.write(), entryRevision)
        .handle((revision, error) -> null)
        .toCompletableFuture();
  }

  void close() {
    watch.stop();
    view = null;
  }

  @Override
  public void onStart(Bucket opened) {
    bucket = opened;
    shares = new HashMap<>();
  }

  @Override
  public void onEntry(Entry entry) {
    entryRevision = entry.revision();
    String member = context.keys().memberOf(entry.key());
    if (entry.isMarker()) {
      shares.remove(member);
    } else {
      shares.put(
          member,
          Objects.requireNonNullElse(PartitionList.read(entry.value()), PartitionList.EMPTY));
    }
    if (view != null) {
      onSynced(entry.revision());
    }
  }

  @Override
  public void onSynced(long revision) {
    view = new View(shares, revision, Objects.requireNonNull(bucket));
    onChange.run();
  }

  @Override
  public void onGap(boolean historyLost) {
    view = null;
  }
}
