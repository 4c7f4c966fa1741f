package io.holdfast.net.remote.internal.bucket;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.internal.logging.Log;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports a store that issues a revision again, because it runs on an old copy of its data.
 * Thread-safe.
 */
public final class RollbackDetector {
  private static final Log log = Log.of(RollbackDetector.class);
  private static final int MAX_BUCKETS = 4_096;

  private final Consumer<String> report;

  /** The latest write to each bucket. A report replaces the map, so that it is the only one. */
  private final AtomicReference<Map<String, FencingToken>> latest =
      new AtomicReference<>(new ConcurrentHashMap<>());

  public RollbackDetector() {
    this(text -> log.error("{}", text));
  }

  RollbackDetector(Consumer<String> report) {
    this.report = report;
  }

  /** Call before a write is first sent, because concurrent writes may be applied in any order. */
  Write begin(String bucket) {
    return new Write(bucket, Objects.requireNonNull(latest.get()));
  }

  /** A write in progress. */
  final class Write {
    private final String bucket;
    private final Map<String, FencingToken> tokens;
    private final @Nullable FencingToken before;

    private Write(String bucket, Map<String, FencingToken> tokens) {
      this.bucket = bucket;
      this.tokens = tokens;
      this.before = tokens.get(bucket);
    }

    void acknowledged(long incarnation, long firstRevision, int operations) {
      if (before != null
          && before.incarnation() == incarnation
          && firstRevision <= before.revision()
          && latest.compareAndSet(tokens, new ConcurrentHashMap<>())) {
        report.accept(
            ("The store has gone back in time: a write to bucket '%s' got revision %s after revision"
                    + " %s was acknowledged. Writes are missing and fencing tokens repeat, as on an old"
                    + " copy of a data directory. Stop all nodes, and run 'holdfast recover' on the"
                    + " directory that you want to keep")
                .formatted(bucket, firstRevision, before.revision()));
      }
      if (before == null && tokens.size() >= MAX_BUCKETS) {
        tokens.clear();
      }
      // Another store's incarnation can be lower.
      tokens.merge(
          bucket,
          new FencingToken(incarnation, firstRevision + operations - 1),
          (old, next) -> old.incarnation() == next.incarnation() && old.isAfter(next) ? old : next);
    }
  }
}
