package io.holdfast.election.internal;

import io.holdfast.kv.internal.MeterSet;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;
import java.util.function.LongSupplier;

/**
 * One client's meters of one name. Another client or, through a filter, another name can get the
 * same meters, so each meter stays until its last owner leaves. Thread-safe.
 */
public final class SharedMeters {
  /** The values are weak, because a gauge can refer to its registry. */
  private static final Map<MeterRegistry, WeakReference<Map<Meter.Id, Set<SharedMeters>>>> OWNERS =
      new WeakHashMap<>();

  public final MeterSet set;
  private final MeterRegistry registry;
  private final Map<Meter.Id, Set<SharedMeters>> owners;
  private final Map<Meter.Id, LongSupplier> values = new ConcurrentHashMap<>();

  SharedMeters(MeterRegistry registry, String tag, String name) {
    this.registry = registry;
    this.set = new MeterSet(registry, tag, name);
    synchronized (OWNERS) {
      var known = OWNERS.getOrDefault(registry, new WeakReference<>(null)).get();
      owners = known == null ? new ConcurrentHashMap<>() : known;
      OWNERS.put(registry, new WeakReference<>(owners));
    }
  }

  <M> M register(Function<SharedMeters, M> registration) {
    synchronized (owners) {
      M meters = registration.apply(this);
      for (Meter meter : set.meters()) {
        owners.computeIfAbsent(meter.getId(), id -> ConcurrentHashMap.newKeySet()).add(this);
      }
      return meters;
    }
  }

  /** Registers a gauge that shows the values of all its owners, combined by {@code merge}. */
  public void gauge(
      String name, String text, LongBinaryOperator merge, LongSupplier value, String... tags) {
    // The ID that the registry's filters produce is known only afterwards.
    var id = new AtomicReference<Meter.Id>();
    set.gauge(name, text, () -> id.get() == null ? 0 : read(id.get(), merge), tags);
    id.set(set.meters().get(set.meters().size() - 1).getId());
    values.merge(id.get(), value, (a, b) -> () -> merge.applyAsLong(a.getAsLong(), b.getAsLong()));
  }

  private long read(Meter.Id id, LongBinaryOperator merge) {
    return owners.getOrDefault(id, Set.of()).stream()
        .mapToLong(owner -> owner.values.getOrDefault(id, () -> 0).getAsLong())
        .reduce(0, merge);
  }

  /** Removes the meters that have no other owner, or only the gauges among them. */
  void leave(boolean keepTotals) {
    synchronized (owners) {
      for (Meter meter : set.meters()) {
        Set<SharedMeters> all = owners.get(meter.getId());
        if (all != null && all.remove(this) && all.isEmpty()) {
          owners.remove(meter.getId());
          if (!keepTotals || meter instanceof Gauge) {
            registry.remove(meter);
          }
        }
      }
    }
  }
}
