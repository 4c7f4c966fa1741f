package io.holdfast.locks.internal.namespace;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.internal.protocol.LeaseRecord;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Warns once about each other application that is found to hold one of this application's lock
 * names. Does nothing unless the options name an {@linkplain LocksOptions#application application}.
 * Thread-safe.
 */
public final class NameCollisions {
  private static final Log log = Log.of(NameCollisions.class);

  /** Bounds both the names that are checked in one period and the warnings. */
  private static final int MAX_NAMES = 100;

  private static final long PERIOD = Duration.ofMinutes(1).toNanos();

  private final KeyValueStore store;
  private final LocksOptions options;
  private final Set<String> checked = new HashSet<>();
  private final Set<String> reported = new HashSet<>();
  private long periodBegan;

  public NameCollisions(KeyValueStore store, LocksOptions options) {
    this.store = store;
    this.options = options;
    this.periodBegan = options.scheduler().clock().nanos();
  }

  public boolean isEnabled() {
    return !options.application().isEmpty();
  }

  /** Reads in the background who holds a mutex that was found busy, at most once a minute. */
  public void checkHolder(String lock) {
    if (isEnabled() && isDue(lock)) {
      var unused =
          CompletableFuture.completedFuture(options.bucket())
              .thenCompose(store::bucketAsync)
              .thenCompose(bucket -> holdersLease(bucket, lock))
              .thenAccept(lease -> lease.ifPresent(entry -> check(lock, entry)))
              .exceptionally(
                  error -> {
                    log.debug("Cannot read the holder of lock '{}'", lock, error);
                    return null;
                  });
    }
  }

  private static CompletionStage<Optional<Entry>> holdersLease(Bucket bucket, String lock) {
    return bucket
        .getAsync(LockKeys.of(lock).lock())
        .thenCompose(
            holder ->
                holder
                    .flatMap(Entry::owner)
                    .<CompletionStage<Optional<Entry>>>map(lease -> bucket.getAsync(lease.key()))
                    .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
  }

  /** Returns the headers that tell {@link #check} that this application wrote an entry. */
  public Headers headers() {
    return LeaseRecord.withApplication(Headers.NONE, options.application());
  }

  /** Warns if another application wrote {@code blocking}, which keeps {@code lock} unavailable. */
  public void check(String lock, Entry blocking) {
    String other = LeaseRecord.applicationOf(blocking);
    if (isEnabled() && !other.isEmpty() && !other.equals(options.application()) && isNew(other)) {
      log.warn(
          "Application '{}' holds lock '{}', which application '{}' also uses, so they exclude each"
              + " other. Set holdfast.integrations.namespace to the application's name to keep them"
              + " apart, or to an empty value if they are meant to share. See docs/reference/spring.md before"
              + " you change it on running instances",
          other,
          lock,
          options.application());
    }
  }

  private synchronized boolean isDue(String lock) {
    long now = options.scheduler().clock().nanos();
    if (now - periodBegan >= PERIOD) {
      periodBegan = now;
      checked.clear();
    }
    return checked.size() < MAX_NAMES && checked.add(lock);
  }

  private synchronized boolean isNew(String application) {
    return reported.size() < MAX_NAMES && reported.add(application);
  }
}
