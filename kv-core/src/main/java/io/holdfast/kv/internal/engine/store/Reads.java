package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Compaction;
import io.holdfast.kv.internal.Futures;
import io.holdfast.kv.internal.engine.log.CommandLog;
import io.holdfast.kv.internal.engine.state.LiveEntries;
import io.holdfast.kv.internal.engine.state.StateMachine;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.watch.KeyFilter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads, after a read barrier if required (guarantees G1, G3, G4). Single entries come from
 * the lock-free view. Multiple entries are captured between two log entries. Thread-safe.
 */
final class Reads {
  /** The polling interval while waiting for a minimum revision. */
  private static final Duration RETRY = Duration.ofMillis(10);

  private final CommandLog log;
  private final StateMachine state;
  private final Scheduler scheduler;
  private final Requests requests;
  private final Executor callbacks;
  private final StoreListener events;
  private final boolean metered;

  private volatile boolean closed;

  Reads(
      CommandLog log,
      StateMachine state,
      Scheduler scheduler,
      Requests requests,
      Executor callbacks,
      StoreListener events) {
    this.log = log;
    this.state = state;
    this.scheduler = scheduler;
    this.requests = requests;
    this.callbacks = callbacks;
    this.events = events;
    this.metered = !events.equals(StoreListener.NONE);
  }

  CompletableFuture<Optional<Entry>> get(String bucket, String key, Consistency consistency) {
    if (consistency instanceof Consistency.AtLeast atLeast) {
      var read = new AtLeastRead(bucket, key, atLeast.revision(), new CompletableFuture<>());
      return timed(RequestKind.GET, events.begin(), atLeast(read));
    }
    Supplier<Optional<Entry>> query = () -> newest(bucket, key);
    return consistency instanceof Consistency.Local
        ? timed(RequestKind.GET, events.begin(), now(query).toCompletableFuture())
        : afterBarrier(RequestKind.GET, () -> "get of key '" + key + "'", query);
  }

  /** Performs a blocking get, without allocating a future if no barrier is needed. */
  Optional<Entry> awaitGet(String bucket, String key, Consistency consistency)
      throws InterruptedException {
    if (isDirect(consistency)) {
      return metered ? timedGet(bucket, key) : newest(bucket, key);
    }
    return Waiting.on(get(bucket, key, consistency));
  }

  private Optional<Entry> timedGet(String bucket, String key) {
    long startNanos = events.begin();
    boolean answered = false;
    try {
      Optional<Entry> found = newest(bucket, key);
      answered = true;
      return found;
    } finally {
      events.readInline(RequestKind.GET, startNanos, answered);
    }
  }

  private boolean isDirect(Consistency consistency) {
    if (closed) {
      return false;
    }
    return consistency instanceof Consistency.Local
        || (consistency instanceof Consistency.Linearizable && log.isFresh());
  }

  CompletableFuture<Optional<Entry>> at(String bucket, String key, long revision) {
    return afterBarrier(
        RequestKind.GET,
        () -> "get of revision " + revision,
        () ->
            Optional.ofNullable(view(bucket).at(revision))
                .filter(entry -> entry.key().equals(key)));
  }

  CompletableFuture<BucketStatus> status(String bucket) {
    return afterBarrier(
        RequestKind.STATUS, () -> "status of bucket '" + bucket + "'", () -> view(bucket).status());
  }

  /** See {@link Compaction.Store#markers}. Scans on the calling thread. */
  CompletionStage<Listing<Entry>> markers(String bucket, long from, long to) {
    return now(() -> {
      BucketView view = view(bucket);
      var found = new ArrayList<Entry>();
      for (Entry next = view.next(from, ">");
          next != null && next.revision() <= to;
          next = view.next(next.revision() + 1, ">")) {
        if (next.isMarker() && found.add(next) && found.size() == Compaction.PAGE) {
          return new Listing<>(found, next.revision());
        }
      }
      return new Listing<>(found, to);
    });
  }

  CompletableFuture<List<BucketStatus>> statuses() {
    return afterBarrier(
        RequestKind.STATUS,
        () -> "list of buckets",
        () -> {
          state.requireSound();
          var statuses = new ArrayList<BucketStatus>();
          for (String name : state.view().bucketNames()) {
            BucketView bucket = state.view().bucket(name);
            if (bucket != null) {
              statuses.add(bucket.status());
            }
          }
          return List.copyOf(statuses);
        });
  }

  CompletableFuture<Listing<Entry>> history(String bucket, String key) {
    return history(bucket, List.of(key));
  }

  /** See {@link LocalStore#keptEntries}. */
  CompletableFuture<Listing<Entry>> history(String bucket, List<String> keys) {
    return copied(
        RequestKind.HISTORY,
        () -> "history of " + keys,
        () -> {
          BucketView view = view(bucket);
          List<Entry> kept = keys.stream().flatMap(key -> view.history(key).stream()).toList();
          return new Listing<>(kept, view.lastRevision());
        });
  }

  CompletableFuture<Listing<Entry>> entries(String bucket, List<String> filters) {
    return entries(bucket, filters, () -> false);
  }

  /** See {@link LocalStore#liveEntries}. */
  CompletableFuture<Listing<Entry>> entries(
      String bucket, List<String> filters, BooleanSupplier abandoned) {
    if (filters.stream().allMatch(KeyFilter::isLiteral)) {
      return copied(
          RequestKind.LIST, () -> "list of keys " + filters, () -> newestOf(view(bucket), filters));
    }
    return filtered(bucket, KeyFilter.of(filters), key -> true, abandoned);
  }

  /** See {@link LocalStore#liveEntriesWhere}. */
  CompletableFuture<Listing<Entry>> entries(
      String bucket, Predicate<String> wanted, BooleanSupplier abandoned) {
    return filtered(bucket, KeyFilter.of(">"), wanted, abandoned);
  }

  CompletableFuture<Listing<RangeResult>> ranges(String bucket, List<KeyRange> ranges) {
    List<KeyRange> checked = KeyRange.checkAll(ranges);
    return copied(
        RequestKind.LIST,
        () -> "range read of bucket '" + bucket + "'",
        () -> state.ranges(bucket, checked).orElseThrow(() -> OutcomeMapper.noBucket(bucket)));
  }

  CompletableFuture<Listing<String>> keys(String bucket, List<String> filters) {
    return Requests.map(
        entries(bucket, filters),
        listing ->
            new Listing<>(
                listing.items().stream().map(Entry::key).sorted().toList(), listing.revision()));
  }

  /** Filters large results on a callback thread, since the caller may be an event loop. */
  private CompletableFuture<Listing<Entry>> filtered(
      String bucket, KeyFilter filter, Predicate<String> wanted, BooleanSupplier abandoned) {
    CompletionStage<LiveEntries> copy =
        log.readBarrier().thenCompose(passed -> log.atOneRevision(() -> live(bucket, filter)));
    var answer = new CompletableFuture<Listing<Entry>>();
    long startNanos = events.begin();
    BooleanSupplier over = () -> answer.isDone() || abandoned.getAsBoolean();
    copy.whenComplete((found, failure) -> {
      if (failure != null) {
        answer.completeExceptionally(Waiting.causeOf(failure));
      } else {
        Executor thread = found.isQuick() ? Runnable::run : callbacks;
        Futures.forward(
            CompletableFuture.supplyAsync(() -> found.listing(wanted, over), thread), answer);
      }
    });
    return timed(
        RequestKind.LIST,
        startNanos,
        requests.withTimeout(answer, () -> timedOut(() -> "bucket listing")));
  }

  private <T> CompletableFuture<T> afterBarrier(
      RequestKind kind, Supplier<String> what, Supplier<T> query) {
    long startNanos = events.begin();
    return timed(
        kind,
        startNanos,
        requests.withTimeout(
            Requests.map(log.readBarrier(), passed -> query.get()), () -> timedOut(what)));
  }

  private <T> CompletableFuture<T> copied(
      RequestKind kind, Supplier<String> what, Supplier<T> query) {
    long startNanos = events.begin();
    CompletionStage<T> copy = log.readBarrier().thenCompose(passed -> log.atOneRevision(query));
    return timed(
        kind,
        startNanos,
        requests.withTimeout(Requests.map(copy, found -> found), () -> timedOut(what)));
  }

  private <T> CompletableFuture<T> timed(
      RequestKind kind, long startNanos, CompletableFuture<T> answer) {
    events.read(kind, startNanos, answer);
    return answer;
  }

  void close() {
    closed = true;
  }

  private <T> CompletionStage<T> now(Supplier<T> query) {
    if (closed) {
      return CompletableFuture.failedFuture(
          new StoreClosedException("the store is closed: open a new one"));
    }
    try {
      return CompletableFuture.completedFuture(query.get());
    } catch (HoldfastException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Polls every {@link #RETRY} until the revision is applied. Only a lagging replica has to wait.
   */
  private CompletableFuture<Optional<Entry>> atLeast(AtLeastRead read) {
    BucketView view = state.view().bucket(read.bucket());
    if (view == null) {
      // A lagging replica may not have the bucket yet. Its absence is certain only after a barrier.
      CompletionStage<Void> barrier = log.readBarrier();
      barrier.whenComplete((passed, failure) -> {
        if (failure == null) {
          poll(read);
        } else {
          read.answer().completeExceptionally(failure);
        }
      });
    } else {
      if (view.lastRevision() < read.revision()) {
        // A follower then learns of the commit at once, instead of with the next heartbeat.
        var _ = log.readBarrier();
      }
      poll(read);
    }
    return requests.withTimeout(
        read.answer(),
        () ->
            new UnavailableException(
                "this replica of bucket '"
                    + read.bucket()
                    + "' did not reach revision "
                    + read.revision()
                    + " within "
                    + DurationText.display(requests.timeout())
                    + ": read elsewhere, or try again"));
  }

  private void poll(AtLeastRead read) {
    if (read.answer().isDone()) {
      return;
    }
    BucketView view = state.view().bucket(read.bucket());
    boolean over = closed || !state.isSound();
    if (over || view == null || view.lastRevision() >= read.revision()) {
      now(() -> newest(read.bucket(), read.key()))
          .whenComplete((found, failure) -> {
            if (failure != null) {
              read.answer().completeExceptionally(failure);
            } else {
              read.answer().complete(found);
            }
          });
      return;
    }
    scheduler.schedule(RETRY, () -> poll(read));
  }

  private Optional<Entry> newest(String bucket, String key) {
    return live(view(bucket).latest(key));
  }

  private static Optional<Entry> live(@Nullable Entry entry) {
    return entry == null || entry.isMarker() ? Optional.empty() : Optional.of(entry);
  }

  /** A get that waits for a revision to be applied here. */
  private record AtLeastRead(
      String bucket, String key, long revision, CompletableFuture<Optional<Entry>> answer) {}

  private LiveEntries live(String bucket, KeyFilter filter) {
    state.requireSound();
    LiveEntries live = state.liveEntries(bucket, filter);
    if (live == null) {
      throw OutcomeMapper.noBucket(bucket);
    }
    return live;
  }

  private BucketView view(String bucket) {
    state.requireSound();
    BucketView view = state.view().bucket(bucket);
    if (view == null) {
      throw OutcomeMapper.noBucket(bucket);
    }
    return view;
  }

  private static Listing<Entry> newestOf(BucketView bucket, List<String> keys) {
    List<Entry> found =
        keys.stream()
            .distinct()
            .flatMap(key -> live(bucket.latest(key)).stream())
            .sorted(Comparator.comparingLong(Entry::revision))
            .toList();
    return new Listing<>(found, bucket.lastRevision());
  }

  private UnavailableException timedOut(Supplier<String> what) {
    return new UnavailableException(
        what.get()
            + " timed out after "
            + DurationText.display(requests.timeout())
            + ": there may be no leader; try again");
  }
}
