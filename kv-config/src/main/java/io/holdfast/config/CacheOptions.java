package io.holdfast.config;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Options for a {@link CachedBucket}. Immutable; start from {@link #on}. */
public final class CacheOptions {
  private final Scheduler scheduler;
  private final Values values;

  private CacheOptions(Scheduler scheduler, Values values) {
    this.scheduler = scheduler;
    this.values = values;
  }

  /**
   * Creates the default options.
   *
   * @param scheduler supplies time and threads; the caller must close it
   * @return the default options
   */
  public static CacheOptions on(Scheduler scheduler) {
    return new CacheOptions(scheduler, new Values());
  }

  /**
   * Sets the cache size. The least frequently read keys are evicted first. The default is 10,000.
   *
   * @param keys the maximum number of cached keys
   * @return a copy with this setting
   * @throws InvalidArgumentException if {@code keys} is less than 1
   */
  public CacheOptions maxKeys(long keys) {
    if (keys < 1) {
      throw new InvalidArgumentException("maxKeys must be at least 1, got " + keys);
    }
    return with(copy -> copy.maxKeys = keys);
  }

  /**
   * Sets how long an entry stays cached. This bounds staleness while the store is unreachable;
   * normally a watch invalidates changed keys promptly. The default is 30 seconds.
   *
   * @param age the maximum age of a cached entry
   * @return a copy with this setting
   * @throws InvalidArgumentException if {@code age} is less than 1 ms
   */
  public CacheOptions longestAge(Duration age) {
    if (age.compareTo(Duration.ofMillis(1)) < 0) {
      throw new InvalidArgumentException(
          "longestAge must be at least 1ms, got " + DurationText.of(age));
    }
    return with(copy -> copy.longestAge = age);
  }

  /**
   * Records hits and misses in Micrometer's standard {@code cache} meters.
   *
   * @param registry the registry for the meters
   * @return a copy with this setting
   */
  public CacheOptions meters(MeterRegistry registry) {
    return with(copy -> copy.meters = registry);
  }

  Scheduler scheduler() {
    return scheduler;
  }

  long maxKeys() {
    return values.maxKeys;
  }

  Duration longestAge() {
    return values.longestAge;
  }

  Optional<MeterRegistry> meters() {
    return Optional.ofNullable(values.meters);
  }

  private CacheOptions with(Consumer<Values> change) {
    Values copy = values.copy();
    change.accept(copy);
    return new CacheOptions(scheduler, copy);
  }

  /** Never modified once assigned to the final field, which publishes it safely. */
  private static final class Values {
    long maxKeys = 10_000;
    Duration longestAge = Duration.ofSeconds(30);
    @Nullable MeterRegistry meters;

    Values copy() {
      var copy = new Values();
      copy.maxKeys = maxKeys;
      copy.longestAge = longestAge;
      copy.meters = meters;
      return copy;
    }
  }
}
