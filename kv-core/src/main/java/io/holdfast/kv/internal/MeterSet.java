package io.holdfast.kv.internal;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Registers the meters of one component with common tags. Micrometer is optional, so use this class
 * only from classes that are loaded when there is a registry. Thread-safe.
 */
public final class MeterSet {
  private final MeterRegistry registry;
  private final Tags common;
  private final @Nullable String unit;
  private final List<Meter> registered;

  /** Creates a set whose meters all have {@code tags}, given as keys and values. */
  public MeterSet(MeterRegistry registry, String... tags) {
    this(registry, Tags.of(tags), null, new CopyOnWriteArrayList<>());
  }

  private MeterSet(
      MeterRegistry registry, Tags common, @Nullable String unit, List<Meter> registered) {
    this.registry = registry;
    this.common = common;
    this.unit = unit;
    this.registered = registered;
  }

  /** Returns a view of this set whose counters, summaries and gauges have a base unit. */
  public MeterSet in(String unit) {
    return new MeterSet(registry, common, unit, registered);
  }

  /** Registers a meter for each constant, passing its name in lower case as the tag value. */
  public static <E extends Enum<E>, M> Function<E, M> each(
      E[] constants, Function<String, M> register) {
    var meters = new EnumMap<E, M>(constants[0].getDeclaringClass());
    for (E constant : constants) {
      meters.put(constant, register.apply(constant.name().toLowerCase(Locale.ROOT)));
    }
    return constant -> Objects.requireNonNull(meters.get(constant));
  }

  public Counter counter(String name, String description, String... tags) {
    var builder = Counter.builder(name).description(description).baseUnit(unit);
    return add(builder.tags(common.and(tags)).register(registry));
  }

  public Timer timer(String name, String description, String... tags) {
    var builder = Timer.builder(name).description(description);
    return add(builder.tags(common.and(tags)).register(registry));
  }

  public LongTaskTimer longTaskTimer(String name, String description) {
    return add(
        LongTaskTimer.builder(name).description(description).tags(common).register(registry));
  }

  public DistributionSummary summary(String name, String description) {
    var builder = DistributionSummary.builder(name).description(description).baseUnit(unit);
    return add(builder.tags(common).register(registry));
  }

  /** Registers a gauge, which keeps {@code value} reachable until {@link #removeGauges}. */
  public void gauge(String name, String description, Supplier<Number> value, String... tags) {
    var builder = Gauge.builder(name, value).description(description).baseUnit(unit);
    add(builder.tags(common.and(tags)).register(registry));
  }

  private <M extends Meter> M add(M meter) {
    registered.add(meter);
    return meter;
  }

  /** Returns the meters in the order of their registration. */
  public List<Meter> meters() {
    return List.copyOf(registered);
  }

  /** Removes the gauges. The other meters stay, because a successor continues their totals. */
  public void removeGauges() {
    var gauges = registered.stream().filter(Gauge.class::isInstance).toList();
    registered.removeAll(gauges);
    gauges.forEach(registry::remove);
  }

  /** Removes every meter. */
  public void removeAll() {
    registered.forEach(registry::remove);
    registered.clear();
  }
}
