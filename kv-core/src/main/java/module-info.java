/**
 * The key/value API. Start with {@link io.holdfast.kv.Bucket}, which a {@link
 * io.holdfast.kv.KeyValueStore} opens. Get a store from {@code RemoteStore} in {@code kv-net}, or
 * from {@link io.holdfast.kv.store.InMemoryStore} in a test.
 */
module io.holdfast.kv {
  requires transitive org.jspecify;
  requires static micrometer.core;
  requires org.slf4j;

  exports io.holdfast.kv;
  exports io.holdfast.kv.cluster;
  exports io.holdfast.kv.internal to
      io.holdfast.cli,
      io.holdfast.config,
      io.holdfast.console,
      io.holdfast.election,
      io.holdfast.junit,
      io.holdfast.locks,
      io.holdfast.net,
      io.holdfast.node,
      io.holdfast.raft,
      io.holdfast.schedule,
      io.holdfast.server,
      io.holdfast.shedlock,
      io.holdfast.spring;
  exports io.holdfast.kv.internal.backup to
      io.holdfast.net,
      io.holdfast.node,
      io.holdfast.raft,
      io.holdfast.server;
  exports io.holdfast.kv.internal.cluster to
      io.holdfast.cli,
      io.holdfast.console,
      io.holdfast.net,
      io.holdfast.node,
      io.holdfast.raft,
      io.holdfast.server;
  exports io.holdfast.kv.internal.engine.command to
      io.holdfast.console,
      io.holdfast.junit,
      io.holdfast.node,
      io.holdfast.raft,
      io.holdfast.server;
  exports io.holdfast.kv.internal.engine.log to
      io.holdfast.junit,
      io.holdfast.node,
      io.holdfast.raft,
      io.holdfast.server;
  exports io.holdfast.kv.internal.engine.state to
      io.holdfast.junit,
      io.holdfast.raft;
  exports io.holdfast.kv.internal.engine.store to
      io.holdfast.console,
      io.holdfast.junit,
      io.holdfast.node,
      io.holdfast.raft,
      io.holdfast.server;
  exports io.holdfast.kv.internal.engine.table to
      io.holdfast.cli,
      io.holdfast.console,
      io.holdfast.junit,
      io.holdfast.node,
      io.holdfast.raft,
      io.holdfast.server;
  exports io.holdfast.kv.internal.logging to
      io.holdfast.cli,
      io.holdfast.config,
      io.holdfast.console,
      io.holdfast.election,
      io.holdfast.locks,
      io.holdfast.net,
      io.holdfast.node,
      io.holdfast.raft,
      io.holdfast.schedule,
      io.holdfast.server,
      io.holdfast.shedlock,
      io.holdfast.spring;
  exports io.holdfast.kv.internal.text to
      io.holdfast.cli,
      io.holdfast.config,
      io.holdfast.console,
      io.holdfast.election,
      io.holdfast.junit,
      io.holdfast.locks,
      io.holdfast.net,
      io.holdfast.node,
      io.holdfast.raft,
      io.holdfast.schedule,
      io.holdfast.server;
  exports io.holdfast.kv.internal.thread to
      io.holdfast.cli,
      io.holdfast.config,
      io.holdfast.console,
      io.holdfast.election,
      io.holdfast.junit,
      io.holdfast.locks,
      io.holdfast.net,
      io.holdfast.node,
      io.holdfast.raft,
      io.holdfast.schedule,
      io.holdfast.server,
      io.holdfast.spring;
  exports io.holdfast.kv.internal.time to
      io.holdfast.cli,
      io.holdfast.config,
      io.holdfast.election,
      io.holdfast.junit,
      io.holdfast.locks,
      io.holdfast.net,
      io.holdfast.node,
      io.holdfast.raft,
      io.holdfast.schedule,
      io.holdfast.shedlock,
      io.holdfast.spring;
  exports io.holdfast.kv.internal.tls to
      io.holdfast.cli,
      io.holdfast.console,
      io.holdfast.net,
      io.holdfast.node,
      io.holdfast.raft,
      io.holdfast.server;
  exports io.holdfast.kv.store;
  exports io.holdfast.kv.time;
  exports io.holdfast.kv.watch;
}
