package io.holdfast.config;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Options for a {@link ConfigView}. Immutable; start from {@link #on}. */
public final class ConfigOptions {
  private static final Duration MIN_INTERVAL = Duration.ofMillis(100);

  private final Scheduler scheduler;
  private final Values values;

  private ConfigOptions(Scheduler scheduler, Values values) {
    this.scheduler = scheduler;
    this.values = values;
  }

  /**
   * Creates the default options.
   *
   * @param scheduler supplies time and threads; the caller must close it
   * @return the default options
   */
  public static ConfigOptions on(Scheduler scheduler) {
    return new ConfigOptions(scheduler, new Values());
  }

  /**
   * Selects the keys to watch. The default is all keys.
   *
   * @param anyOf keys, or patterns such as {@code db.>}; see {@link io.holdfast.kv.Bucket}
   * @return a copy with this setting
   * @throws InvalidArgumentException if no filter is given or one is invalid
   */
  public ConfigOptions keys(String... anyOf) {
    if (anyOf.length == 0) {
      throw new InvalidArgumentException("no keys given: specify at least one, or \">\" for all");
    }
    for (String filter : anyOf) {
      Names.checkFilter(filter);
    }
    return with(copy -> copy.filters = List.of(anyOf));
  }

  /**
   * Saves the last known values to a file, so the view can start while the store is unreachable.
   * Missing directories are created. The file contains secrets as stored and is readable only by
   * its owner. By default no file is kept.
   *
   * @param file the file, which no other view may use
   * @return a copy with this setting
   */
  public ConfigOptions localCopy(Path file) {
    return with(copy -> copy.localCopy = Objects.requireNonNull(file));
  }

  /**
   * Sets how often an idle view checks the store, and so how soon it detects an outage. Changes
   * arrive immediately regardless. The default is 10 seconds.
   *
   * @param time the interval, from 100 ms to one day
   * @return a copy with this setting
   * @throws InvalidArgumentException if the interval is out of range
   */
  public ConfigOptions checkInterval(Duration time) {
    if (time.compareTo(MIN_INTERVAL) < 0 || time.compareTo(Duration.ofDays(1)) > 0) {
      throw new InvalidArgumentException(
          "check interval must be 100 ms to one day, got " + DurationText.of(time));
    }
    return with(copy -> copy.checkInterval = time);
  }

  /**
   * Sets how long after the view was opened a read waits for the first values. It also limits how
   * long after its binding an invalid value waits for the bucket's history. The default is 10
   * seconds.
   *
   * @param timeout the maximum wait, up to one day; with zero, reads never wait
   * @return a copy with this setting
   * @throws InvalidArgumentException if the timeout is out of range
   */
  public ConfigOptions loadTimeout(Duration timeout) {
    if (timeout.isNegative() || timeout.compareTo(Duration.ofDays(1)) > 0) {
      throw new InvalidArgumentException(
          "load timeout must be zero to one day, got " + DurationText.of(timeout));
    }
    return with(copy -> copy.loadTimeout = timeout);
  }

  /**
   * Enables metrics, tagged with the bucket name. Two views of one bucket need separate registries
   * or different common tags. Metrics are off by default.
   *
   * @param registry the registry for the meters
   * @return a copy with this setting
   */
  public ConfigOptions meters(MeterRegistry registry) {
    return with(copy -> copy.meters = Objects.requireNonNull(registry));
  }

  /**
   * Names this instance, without labels; see {@link #instance(String, Map)}.
   *
   * @param name a name that is unique among the bucket's instances
   * @return a copy with this setting
   * @throws InvalidArgumentException if the name is not a valid key
   */
  public ConfigOptions instance(String name) {
    return instance(name, Map.of());
  }

  /**
   * Names this instance, so that it reports its revision and rejected values to the {@link Fleet}.
   * This costs one small write per change and one every 30 seconds. Reporting needs the store, so
   * it does not work with {@link ConfigView#on(io.holdfast.kv.Bucket, ConfigOptions)}. By default a
   * view does not report.
   *
   * @param name a name that is unique among the bucket's instances, such as the pod name
   * @param labels labels for selecting the instance, such as {@code zone=eu-1}
   * @return a copy with this setting
   * @throws InvalidArgumentException if the name is not a valid key; see {@link
   *     io.holdfast.kv.Bucket}
   */
  public ConfigOptions instance(String name, Map<String, String> labels) {
    return with(copy -> copy.instance = new Instance(name, new TreeMap<>(labels)));
  }

  /**
   * Sets how long closing a named view waits for its report to be deleted. It does not wait if the
   * store is unreachable. The default is 1 second.
   *
   * @param timeout the maximum wait
   * @return a copy with this setting
   * @throws InvalidArgumentException if the timeout is negative
   */
  public ConfigOptions closeTimeout(Duration timeout) {
    if (timeout.isNegative()) {
      throw new InvalidArgumentException(
          "close timeout must not be negative, got " + DurationText.of(timeout));
    }
    return with(copy -> copy.closeTimeout = timeout);
  }

  /** {@return the scheduler that supplies time and threads} */
  public Scheduler scheduler() {
    return scheduler;
  }

  /** {@return the filters that select the watched keys} */
  public List<String> keys() {
    return values.filters;
  }

  /** {@return the interval between checks of the store} */
  public Duration checkInterval() {
    return values.checkInterval;
  }

  /** {@return how long reads wait for the first values} */
  public Duration loadTimeout() {
    return values.loadTimeout;
  }

  /** {@return the file for the last known values, if set} */
  public Optional<Path> localCopy() {
    return Optional.ofNullable(values.localCopy);
  }

  /** {@return the meter registry, if set} */
  public Optional<MeterRegistry> meters() {
    return Optional.ofNullable(values.meters);
  }

  /** {@return the name and labels of this instance, if set} */
  public Optional<Instance> instance() {
    return Optional.ofNullable(values.instance);
  }

  /** {@return how long closing a view waits for its report to be deleted} */
  public Duration closeTimeout() {
    return values.closeTimeout;
  }

  private ConfigOptions with(Consumer<Values> change) {
    Values copy = values.copy();
    change.accept(copy);
    return new ConfigOptions(scheduler, copy);
  }

  /** Never modified once assigned to the final field, which publishes it safely. */
  private static final class Values {
    List<String> filters = List.of(">");
    Duration checkInterval = Duration.ofSeconds(10);
    Duration loadTimeout = Duration.ofSeconds(10);
    Duration closeTimeout = Duration.ofSeconds(1);
    @Nullable Path localCopy;
    @Nullable MeterRegistry meters;
    @Nullable Instance instance;

    Values copy() {
      var copy = new Values();
      copy.filters = filters;
      copy.checkInterval = checkInterval;
      copy.loadTimeout = loadTimeout;
      copy.closeTimeout = closeTimeout;
      copy.localCopy = localCopy;
      copy.meters = meters;
      copy.instance = instance;
      return copy;
    }
  }
}
