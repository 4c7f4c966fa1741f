package io.holdfast.config.internal.view;

import io.holdfast.config.ConfigOptions;
import io.holdfast.config.ConfigView;
import io.holdfast.kv.internal.MeterSet;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

/**
 * The meters of a view, registered up front and tagged with its bucket. The gauges support one view
 * per bucket. Reading a value does not touch them. Thread-safe.
 */
final class ConfigMeters implements ConfigListener {
  private final MeterSet meters;
  private final Counter changes;
  private final Counter rejections;

  ConfigMeters(MeterRegistry registry, String bucket) {
    meters = new MeterSet(registry, "bucket", bucket);
    changes = meters.counter("holdfast.config.changes", "Changes to bound configuration values");
    rejections =
        meters.counter(
            "holdfast.config.rejections", "Invalid configuration values that were rejected");
  }

  /** Registers the meters of a view. The options must have a registry. */
  static ConfigListener of(ConfigOptions options, String bucket) {
    return new ConfigMeters(options.meters().orElseThrow(), bucket);
  }

  @Override
  public void opened(ConfigView view) {
    meters.gauge("holdfast.config.revision", "Bucket revision that the view shows", view::revision);
    // A scrape must not wait for the first load.
    meters.gauge(
        "holdfast.config.keys",
        "Keys that have a value",
        () -> view.age().isEmpty() ? 0 : view.keys().size());
    meters.gauge(
        "holdfast.config.stale",
        "1 if the view is not up to date with the store, otherwise 0",
        () -> view.state() == ConfigView.State.CURRENT ? 0 : 1);
    meters
        .in("seconds")
        .gauge(
            "holdfast.config.age",
            "Time since the store last confirmed the view's values",
            () -> age(view));
  }

  /** Returns the age in seconds, or NaN (Micrometer's "no value") before the first load. */
  private static double age(ConfigView view) {
    return view.age().map(age -> age.toNanos() / 1e9).orElse(Double.NaN);
  }

  @Override
  public void changed() {
    changes.increment();
  }

  @Override
  public void rejected() {
    rejections.increment();
  }

  @Override
  public void closed() {
    meters.removeGauges();
  }
}
