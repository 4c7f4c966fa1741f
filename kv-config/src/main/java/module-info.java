/** Dynamic configuration. Start with {@link io.holdfast.config.ConfigView}. */
module io.holdfast.config {
  requires transitive io.holdfast.kv;
  requires com.github.benmanes.caffeine;
  requires static micrometer.core;
  requires org.slf4j;

  exports io.holdfast.config;
  exports io.holdfast.config.internal.binding to
      io.holdfast.cli,
      io.holdfast.console,
      io.holdfast.spring;
  exports io.holdfast.config.internal.history to
      io.holdfast.console,
      io.holdfast.spring;
  exports io.holdfast.config.internal.naming to
      io.holdfast.cli,
      io.holdfast.spring;
  exports io.holdfast.config.internal.rollout to
      io.holdfast.cli,
      io.holdfast.console;
  exports io.holdfast.config.internal.snapshot to
      io.holdfast.cli,
      io.holdfast.spring;
  exports io.holdfast.config.internal.text to
      io.holdfast.cli,
      io.holdfast.spring;
  exports io.holdfast.config.internal.view to
      io.holdfast.spring;
}
