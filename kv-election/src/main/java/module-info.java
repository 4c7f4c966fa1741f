/**
 * Leader election. Start with {@link io.holdfast.election.Elections}, or with {@link
 * io.holdfast.election.Partitions} to spread work over processes.
 */
module io.holdfast.election {
  requires transitive io.holdfast.locks;
  requires static micrometer.core;
  requires org.slf4j;

  exports io.holdfast.election;
  exports io.holdfast.election.internal to
      io.holdfast.schedule,
      io.holdfast.spring;
  exports io.holdfast.election.internal.partition to
      io.holdfast.cli,
      io.holdfast.console,
      io.holdfast.schedule,
      io.holdfast.spring;
}
