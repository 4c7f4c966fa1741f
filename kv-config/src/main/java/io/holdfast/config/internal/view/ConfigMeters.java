package io.holdfast.config.internal.view;

import io.holdfast.config.ConfigOptions;
import io.holdfast.config.ConfigView;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToDoubleFunction;

/**
 * The meters of a view, registered up front and tagged with its bucket. The gauges support one view
 * per bucket. Reading a value does not touch them. Thread-safe.
 */
final class ConfigMeters implements ConfigListener {
  private final MeterRegistry registry;
  private final String bucket;
  private final Counter changes;
  private final Counter rejections;
  private final List<Meter> gauges = new CopyOnWriteArrayList<>();

  ConfigMeters(MeterRegistry registry, String bucket) {
    this.registry = registry;
    this.bucket = bucket;
    changes = counter("holdfast.config.changes", "Changes to bound configuration values");
    rejections =
        counter("holdfast.config.rejections", "Invalid configuration values that were rejected");
  }

  /** Registers the meters of a view. The options must have a registry. */
  static ConfigListener of(ConfigOptions options, String bucket) {
    return new ConfigMeters(options.meters().orElseThrow(), bucket);
  }

  private Counter counter(String name, String description) {
    return Counter.builder(name).description(description).tag("bucket", bucket).register(registry);
  }

  @Override
  public void opened(ConfigView view) {
    gauge(
        "holdfast.config.revision",
        "Bucket revision that the view shows",
        view,
        ConfigView::revision);
    gauge("holdfast.config.keys", "Keys that have a value", view, each -> each.keys().size());
    gauge(
        "holdfast.config.stale",
        "1 if the view is not up to date with the store, otherwise 0",
        view,
        each -> each.state() == ConfigView.State.CURRENT ? 0 : 1);
    gauges.add(
        Gauge.builder("holdfast.config.age", view, ConfigMeters::age)
            .description("Time since the store last confirmed the view's values")
            .baseUnit("seconds")
            .tag("bucket", bucket)
            .register(registry));
  }

  /** Returns the age in seconds, or NaN (Micrometer's "no value") before the first load. */
  private static double age(ConfigView view) {
    return view.age().map(age -> age.toNanos() / 1e9).orElse(Double.NaN);
  }

  private void gauge(
      String name, String description, ConfigView view, ToDoubleFunction<ConfigView> reading) {
    gauges.add(
        Gauge.builder(name, view, reading)
            .description(description)
            .tag("bucket", bucket)
            .register(registry));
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
    gauges.forEach(registry::remove);
    gauges.clear();
  }
}
