package io.holdfast.node.internal.assembly;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of a node with HTTP enabled.
 *
 * @param registry used by all components
 * @param page renders the Prometheus text format
 * @param ours the resources to close with the node
 */
record NodeMeters(MeterRegistry registry, Supplier<String> page, List<AutoCloseable> ours) {
  /**
   * Uses the caller's registry if it is a Prometheus one. Otherwise creates one with JVM metrics
   * and combines it with the caller's, if any.
   */
  static NodeMeters beside(@Nullable MeterRegistry callers) {
    if (callers instanceof PrometheusMeterRegistry able) {
      return new NodeMeters(able, able::scrape, List.of());
    }
    var own = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    new JvmMemoryMetrics().bindTo(own);
    new JvmThreadMetrics().bindTo(own);
    new ProcessorMetrics().bindTo(own);
    new UptimeMetrics().bindTo(own);
    var collections = new JvmGcMetrics();
    collections.bindTo(own);
    MeterRegistry all = own;
    if (callers != null) {
      all = new CompositeMeterRegistry().add(own).add(callers);
    }
    return new NodeMeters(all, own::scrape, List.of(collections, own::close));
  }
}
