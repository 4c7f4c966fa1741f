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
  exports io.holdfast.kv.command;
  exports io.holdfast.kv.command.internal to
      io.holdfast.net;
  exports io.holdfast.kv.internal to
      io.holdfast.bench,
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
      io.holdfast.shedlock,
      io.holdfast.spring,
      io.holdfast.testkit;
  exports io.holdfast.kv.internal.backup to
      io.holdfast.net,
      io.holdfast.node,
      io.holdfast.raft;
  exports io.holdfast.kv.internal.logging to
      io.holdfast.bench,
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
      io.holdfast.shedlock,
      io.holdfast.spring,
      io.holdfast.testkit;
  exports io.holdfast.kv.log;
  exports io.holdfast.kv.state;
  exports io.holdfast.kv.store;
  exports io.holdfast.kv.subject;
  exports io.holdfast.kv.time;
  exports io.holdfast.kv.tls;
  exports io.holdfast.kv.watch;
}
