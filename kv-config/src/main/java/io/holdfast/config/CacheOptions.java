package io.holdfast.config;

import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.time.Scheduler;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Options for a {@link CachedBucket}. Immutable; start from {@link #on}. */
public final class CacheOptions {
  private final Scheduler scheduler;
  private final long maxKeys;
  private final Duration longestAge;
  private final @Nullable MeterRegistry meters;

  private CacheOptions(
      Scheduler scheduler, long maxKeys, Duration longestAge, @Nullable MeterRegistry meters) {
    this.scheduler = scheduler;
    this.maxKeys = maxKeys;
    this.longestAge = longestAge;
    this.meters = meters;
  }

  /**
   * Creates the default options.
   *
   * @param scheduler supplies time and threads; the caller must close it
   * @return the default options
   */
  public static CacheOptions on(Scheduler scheduler) {
    return new CacheOptions(scheduler, 10_000, Duration.ofSeconds(30), null);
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
    return new CacheOptions(scheduler, keys, longestAge, meters);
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
    return new CacheOptions(scheduler, maxKeys, age, meters);
  }

  /**
   * Records hits and misses in Micrometer's standard {@code cache} meters.
   *
   * @param registry the registry for the meters
   * @return a copy with this setting
   */
  public CacheOptions meters(MeterRegistry registry) {
    return new CacheOptions(scheduler, maxKeys, longestAge, registry);
  }

  Scheduler scheduler() {
    return scheduler;
  }

  long maxKeys() {
    return maxKeys;
  }

  Duration longestAge() {
    return longestAge;
  }

  Optional<MeterRegistry> meters() {
    return Optional.ofNullable(meters);
  }
}
