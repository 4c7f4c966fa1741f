/**
 * Distributed locks and fencing helpers. Start with {@link io.holdfast.locks.Locks} and {@link
 * io.holdfast.locks.Mutex}, or with {@link io.holdfast.locks.Leases} for expiring keys and groups.
 */
module io.holdfast.locks {
  requires transitive io.holdfast.kv;
  requires transitive java.sql;
  requires static jakarta.servlet;
  requires static micrometer.core;
  requires org.slf4j;

  exports io.holdfast.locks;
  exports io.holdfast.locks.fencing;
  exports io.holdfast.locks.fencing.servlet;
  exports io.holdfast.locks.internal.fence to
      io.holdfast.spring;
  exports io.holdfast.locks.internal.hold to
      io.holdfast.cli,
      io.holdfast.election,
      io.holdfast.schedule,
      io.holdfast.shedlock,
      io.holdfast.spring;
  exports io.holdfast.locks.internal.inspect to
      io.holdfast.cli,
      io.holdfast.console;
  exports io.holdfast.locks.internal.lease to
      io.holdfast.election;
  exports io.holdfast.locks.internal.metrics to
      io.holdfast.election;
  exports io.holdfast.locks.internal.mutex to
      io.holdfast.cli,
      io.holdfast.console;
  exports io.holdfast.locks.internal.namespace to
      io.holdfast.shedlock,
      io.holdfast.spring;
  exports io.holdfast.locks.internal.protocol to
      io.holdfast.cli,
      io.holdfast.console,
      io.holdfast.election,
      io.holdfast.schedule,
      io.holdfast.spring;
  exports io.holdfast.locks.internal.rows to
      io.holdfast.spring;
  exports io.holdfast.locks.internal.session to
      io.holdfast.election;
}
