package io.holdfast.net.server.internal.jetstream.stream;

import io.holdfast.kv.BucketSource;
import io.holdfast.kv.Entry;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.kv.internal.BucketMode;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.SourcePosition;
import io.holdfast.net.server.internal.jetstream.consumer.feed.ConsumerFeed;
import io.holdfast.net.server.internal.jetstream.consumer.feed.CursorFeed;
import io.holdfast.net.server.internal.jetstream.publish.SourceEntryMapper;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.RefusalMapper;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Copies entries from one source into a bucket. Each write is conditional on the source position
 * stored in the target, so copiers may run concurrently and stop at any time. Rejected writes are
 * retried and reported in stream info.
 *
 * <p>Confined to one event loop, with one write in flight. {@link #wake}, {@link #stop} and {@link
 * #info} are thread-safe.
 */
final class SourceCopier {
  private static final int MAX_ENTRIES = 256;
  private static final long MAX_BYTES = 1 << 20;
  private static final long RETRY_MILLIS = 1_000;

  private final LocalStore store;
  private final ScheduledExecutorService executor;
  private final BucketView target;
  private final BucketSource source;
  private final SourceEntryMapper mapper;

  /** A mirror keeps the source's revisions, so its last revision is its position. */
  private final boolean mirror;

  private final AtomicBoolean scheduled = new AtomicBoolean();

  private @Nullable BucketView origin;
  private @Nullable CursorFeed feed;
  private long position;
  private int batchSize = MAX_ENTRIES;
  private boolean waiting;
  private boolean ended;

  /** The last source revision that was copied or skipped. */
  private volatile long considered;

  private volatile String error = "";
  private volatile long activeNanos = Long.MIN_VALUE;

  SourceCopier(
      LocalStore store, ScheduledExecutorService executor, BucketView target, BucketSource source) {
    this.store = store;
    this.executor = executor;
    this.target = target;
    this.source = source;
    this.mirror = BucketMode.of(target.config()) == BucketMode.MIRROR;
    this.mapper = new SourceEntryMapper(source, new StreamName(target.id().name()));
  }

  /** Schedules the next copy step. */
  void wake() {
    if (scheduled.compareAndSet(false, true)) {
      SourceManager.run(
          executor,
          () -> {
            scheduled.set(false);
            copyNext();
          });
    }
  }

  /** Stops copying. A write in flight may still complete. */
  void stop() {
    SourceManager.run(
        executor,
        () -> {
          ended = true;
          close();
        });
  }

  private void copyNext() {
    if (ended || waiting || (feed == null && !open())) {
      return;
    }
    CursorFeed open = feed;
    ConsumerFeed.Slice slice = open == null ? null : open.read(batchSize, MAX_BYTES);
    if (open == null || slice == null) {
      close();
      // One step can cover both the removal of the source and the creation of its successor.
      BucketView successor = store.view().bucket(source.bucket());
      if (successor != null && origin != null && !successor.id().equals(origin.id())) {
        wake();
      }
      return;
    }
    var operations = new ArrayList<Command.Import.Item>();
    long upTo = position;
    for (Entry entry : slice.entries()) {
      Operation operation =
          entry.createdEpochNanos() < source.startEpochNanos()
              ? null
              : mapper.of(entry, target.config().flags());
      if (operation != null) {
        operations.add(
            new Command.Import.Item(entry.revision(), entry.createdEpochNanos(), operation));
        upTo = entry.revision();
      }
    }
    if (!operations.isEmpty()) {
      copy(operations, upTo, open.position());
    } else if (slice.entries().isEmpty()) {
      considered = open.position();
    } else {
      wake();
    }
  }

  /** Opens the source at the stored position. Returns false if it is not available. */
  private boolean open() {
    BucketView found = store.view().bucket(source.bucket());
    if (found == null || SourceConfig.formsCycle(store.view(), target.config())) {
      return false;
    }
    long reached =
        mirror
            ? target.lastRevision()
            : target
                .sourcePositions()
                .getOrDefault(source.id(), SourcePosition.NONE)
                .revisionIn(found.id().incarnation());
    if (reached < 0) {
      return false; // The local view lags; its next update wakes this copier.
    }
    origin = found;
    position = reached;
    long from = reached > 0 ? reached + 1 : Math.max(1, source.startRevision());
    feed = new CursorFeed(found, List.of(">"), Start.from(from), from - 1, this::wake);
    return true;
  }

  private void close() {
    if (feed != null) {
      feed.close();
      feed = null;
    }
  }

  private void copy(List<Command.Import.Item> items, long upTo, long scannedTo) {
    BucketView from = origin;
    if (from == null) {
      throw new IllegalStateException("cannot copy from a source that is not open: " + source);
    }
    waiting = true;
    Command command =
        mirror
            ? new Command.Import(target.id().name(), true, position, upTo, items)
            : new Command.Copy(
                target.id().name(),
                source.id(),
                from.id().incarnation(),
                position,
                upTo,
                items.stream().map(Command.Import.Item::operation).toList());
    CompletionStage<Outcome> submitted = store.submit(command);
    submitted.whenComplete((outcome, failure) ->
        SourceManager.run(executor, () -> onCopied(upTo, scannedTo, outcome, failure)));
  }

  private void onCopied(
      long upTo, long scannedTo, @Nullable Outcome outcome, @Nullable Throwable failure) {
    waiting = false;
    if (outcome instanceof Outcome.Written) {
      position = upTo;
      considered = scannedTo;
      error = "";
      activeNanos = System.nanoTime();
      batchSize = Math.min(MAX_ENTRIES, batchSize * 2);
      wake();
      return;
    }
    // Restart from the stored position: this write or another node's may have been applied.
    close();
    Refusal refusal = outcome instanceof Outcome.Refused refused ? refused.refusal() : null;
    if (refusal != null && refusal.code() == Refusal.Code.CONDITION_FAILED) {
      wake();
      return;
    }
    batchSize = Math.max(1, batchSize / 2);
    if (failure != null && Waiting.causeOf(failure) instanceof LimitExceededException) {
      if (batchSize > 1) {
        wake();
        return;
      }
    }
    error =
        refusal == null
            ? ApiError.of(failure == null ? new IllegalStateException() : failure).description()
            : RefusalMapper.ofWrite(refusal, List.of()).description();
    if (!ended && !executor.isShutdown()) {
      var _ = executor.schedule(this::wake, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Returns this source's entry for stream info. */
  Map<String, Object> info() {
    BucketView from = store.view().bucket(source.bucket());
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", new StreamName(source.bucket()).stream());
    json.put("lag", from == null ? 0 : Math.max(0, from.lastRevision() - considered));
    long active = activeNanos;
    json.put("active", active == Long.MIN_VALUE ? -1 : System.nanoTime() - active);
    json.put("subject_transforms", SourceConfig.mappings(source));
    if (!error.isEmpty()) {
      Map<String, Object> details = new LinkedHashMap<>();
      details.put("code", 503);
      details.put("err_code", 10077);
      details.put("description", error);
      json.put("error", details);
    }
    return json;
  }
}
