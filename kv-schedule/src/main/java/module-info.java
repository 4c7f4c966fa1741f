/** Scheduled jobs. Start with {@link io.holdfast.schedule.Jobs}. */
module io.holdfast.schedule {
  requires transitive io.holdfast.election;
  requires static micrometer.core;
  requires org.slf4j;

  exports io.holdfast.schedule;
  exports io.holdfast.schedule.internal.model to
      io.holdfast.cli,
      io.holdfast.console,
      io.holdfast.spring;
}
