package io.holdfast.net.remote.internal;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.MarkerReason;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Republish;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.remote.internal.bucket.CopyWriter;
import io.holdfast.net.remote.internal.request.StreamJson;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Copies a bucket with its history and settings between two remote stores, for {@code holdfast kv
 * copy}. Single-use.
 */
public final class BucketCopy {
  private static final int BUFFERED_ENTRIES = 32;
  private static final long STALL_SECONDS = 60;

  /**
   * The outcome of a copy.
   *
   * @param entries the number of values and markers written
   * @param lastRevision the target's last revision
   * @param revisionsKept whether the entries kept their revisions and times, as they do on Holdfast
   * @param warnings the settings that were not copied
   * @param gaps why the copy lacks entries that the source has; empty if it is complete
   */
  public record Result(
      long entries,
      long lastRevision,
      boolean revisionsKept,
      List<String> warnings,
      List<String> gaps) {}

  private final ConnectedStore from;
  private final ConnectedStore to;
  private final Set<String> warnings = new LinkedHashSet<>();
  private final Set<String> gaps = new LinkedHashSet<>();
  private long copied;

  /** Prepares a copy between two stores from {@code RemoteStore.connect}. */
  public BucketCopy(KeyValueStore from, KeyValueStore to) {
    this.from = (ConnectedStore) from;
    this.to = (ConnectedStore) to;
  }

  /**
   * Copies {@code source} to the bucket {@code name}, which must be missing or unused. {@code
   * progress} receives the entries so far.
   */
  public Result run(Bucket source, String name, LongConsumer progress) throws InterruptedException {
    BucketConfig config = settings(source, name);
    Optional<Bucket> prepared = existing(name);
    Bucket target = prepared.isPresent() ? prepared.get() : create(config);
    boolean keepsRevisions = to.capabilities().transactions();
    var writer = new CopyWriter(to.requester(), target, keepsRevisions);
    long before = source.status().lastRevision();
    long last =
        writer.finish(
            replay(source, WatchOptions.Start.HISTORY, entry -> copy(entry, writer, progress)));
    if (prepared.isEmpty()) {
      to.updateBucket(config.toBuilder().replicas(target.status().config().replicas()).build());
    }
    findGaps(source, before, target);
    return new Result(copied, last, keepsRevisions, List.copyOf(warnings), List.copyOf(gaps));
  }

  private void copy(Entry entry, CopyWriter writer, LongConsumer progress)
      throws InterruptedException {
    if (entry.owner().isPresent()) {
      gaps.add("keys owned by a lease cannot be copied: stop their owners");
    } else {
      writer.add(entry);
      progress.accept(++copied);
    }
  }

  /** An entry that has expired in the source too is no gap, nor is the marker of its expiry. */
  private void findGaps(Bucket source, long before, Bucket target) throws InterruptedException {
    long kept = target.status().entries();
    BucketStatus now = source.status();
    var expired = new AtomicLong();
    if (now.lastRevision() != before) {
      var written = new AtomicBoolean(now.lastRevision() < before);
      if (!written.get()) {
        replay(
            source,
            WatchOptions.Start.from(before + 1),
            entry -> {
              if (entry.isMarker() && entry.reason() == MarkerReason.EXPIRED) {
                expired.incrementAndGet();
              } else {
                written.set(true);
              }
            });
      }
      if (written.get()) {
        gaps.add("the source changed during the copy: stop its writers");
      }
    }
    if (kept < Math.min(copied, now.entries() - expired.get())) {
      gaps.add(
          "the target holds only %s of the %s entries: create it with a higher history, TTL or size limit"
              .formatted(kept, copied));
    }
  }

  private BucketConfig settings(Bucket source, String name) throws InterruptedException {
    JsonFields stream = Waiting.on(from.streams().info(source.name())).object("config");
    BucketConfig config = source.status().config();
    boolean holdfast = from.capabilities().transactions();
    if (!holdfast
        && (stream.has("mirror")
            || config.sources().stream().anyMatch(each -> each.mappings().isEmpty()))) {
      throw new InvalidArgumentException(
          "bucket '"
              + source.name()
              + "' holds the subjects of another bucket: copy that one instead");
    }
    for (String setting :
        List.of("mirror", "sources", "placement", "subject_transform", "sealed", "max_msgs")) {
      Object value = stream.raw(setting);
      if (value != null && !List.of(false, -1, Map.of()).contains(value)) {
        warnings.add("the setting '" + setting + "' was not copied");
      }
    }
    int history = config.history();
    // A NATS stream may keep more entries per key than a bucket can, or all of them.
    if (stream.number("max_msgs_per_subject", history) != history) {
      history = BucketConfig.MAX_HISTORY;
      warnings.add("the source's history exceeds the maximum, " + history + " entries per key");
    }
    Republish rule = config.republish();
    return new BucketConfig(
        name,
        config.description(),
        history,
        config.ttl(),
        config.maxValueBytes(),
        config.maxBytes(),
        config.storage(),
        // Holdfast replicates a bucket whatever it requests.
        Math.max(config.replicas(), holdfast ? to.capabilities().recommendedReplicas() : 1),
        config.limitMarkerTtl(),
        config.duplicateWindow(),
        config.compressed(),
        config.metadata(),
        config.flags(),
        rule == null
            ? null
            : new Republish(
                rule.source()
                    .replace(StreamJson.keyPrefix(source.name()), StreamJson.keyPrefix(name)),
                rule.destination(),
                rule.headersOnly()),
        List.of());
  }

  private Optional<Bucket> existing(String name) throws InterruptedException {
    try {
      Bucket bucket = to.bucket(name);
      if (bucket.status().lastRevision() > 0) {
        throw new AlreadyExistsException(
            "bucket '"
                + name
                + "' on the target has been written to: remove it, or choose another name");
      }
      warnings.add("the target bucket already existed and keeps its own settings");
      return Optional.of(bucket);
    } catch (NotFoundException missing) {
      return Optional.empty();
    }
  }

  /**
   * Leaves out, until the end, the settings that would reject old entries, republish them or add
   * markers between them.
   */
  private Bucket create(BucketConfig config) throws InterruptedException {
    BucketConfig.StreamFlags flags = config.flags();
    var open =
        config.toBuilder()
            .maxValueBytes(-1)
            .republish(null)
            .limitMarkerTtl(Duration.ZERO)
            .flags(
                new BucketConfig.StreamFlags(
                    flags.allowDirect(), flags.denyDelete(), false, true, flags.perKeyTtl(), true));
    try {
      return to.createBucket(open.build());
    } catch (InvalidArgumentException e) {
      Bucket single = to.createBucket(open.replicas(1).build());
      warnings.add(
          "the copy has 1 replica instead of " + config.replicas() + ": " + e.getMessage());
      return single;
    }
  }

  private interface EntrySink {
    void accept(Entry entry) throws InterruptedException;
  }

  /** Passes on the source's entries, and returns the revision up to which they are complete. */
  private static long replay(Bucket source, WatchOptions.Start start, EntrySink sink)
      throws InterruptedException {
    var events = new Events(new ArrayBlockingQueue<>(BUFFERED_ENTRIES));
    Watch watch = source.watch(WatchOptions.all().from(start), events);
    try {
      while (true) {
        Object event = events.queue().poll(STALL_SECONDS, TimeUnit.SECONDS);
        if (event instanceof Long revision) {
          return revision;
        }
        if (!(event instanceof Entry entry)) {
          throw event instanceof HoldfastException failure
              ? failure
              : new UnavailableException("the source sent nothing for " + STALL_SECONDS + " s");
        }
        sink.accept(entry);
      }
    } finally {
      watch.close();
      events.queue().clear();
    }
  }

  /**
   * Queues entries, then the final revision or a failure. Blocking here makes the source server
   * pause.
   */
  private record Events(BlockingQueue<Object> queue) implements WatchListener {
    @Override
    public void onEntry(Entry entry) {
      put(entry);
    }

    @Override
    public void onSynced(long revision) {
      put(revision);
    }

    @Override
    public void onResync(CompactedException reason) {
      put(reason);
    }

    @Override
    public void onClosed(HoldfastException reason) {
      put(reason);
    }

    private void put(Object event) {
      try {
        queue.put(event);
      } catch (InterruptedException closing) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
