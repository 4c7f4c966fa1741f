/**
 * The client for Holdfast and NATS servers. Start with {@link io.holdfast.net.remote.RemoteStore}.
 */
module io.holdfast.net {
  requires transitive io.holdfast.kv;
  requires com.fasterxml.jackson.core;
  requires com.fasterxml.jackson.jr.ob;
  requires io.github.resilience4j.circuitbreaker;
  requires io.github.resilience4j.core;
  requires io.nats.jnats;
  requires static micrometer.core;
  requires org.slf4j;

  exports io.holdfast.net.internal.json to
      io.holdfast.console,
      io.holdfast.node,
      io.holdfast.server;
  exports io.holdfast.net.internal.nkey to
      io.holdfast.server;
  exports io.holdfast.net.internal.wire to
      io.holdfast.cli,
      io.holdfast.node,
      io.holdfast.server;
  exports io.holdfast.net.remote;
  exports io.holdfast.net.remote.internal to
      io.holdfast.cli,
      io.holdfast.spring;
  exports io.holdfast.net.remote.internal.bucket to
      io.holdfast.cli;
  exports io.holdfast.net.remote.internal.connection to
      io.holdfast.cli,
      io.nats.jnats;
  exports io.holdfast.net.remote.internal.request to
      io.holdfast.cli;
  exports io.holdfast.net.tls;
}
