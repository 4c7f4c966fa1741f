/**
 * The remote store and the NATS server. Start with {@link io.holdfast.net.remote.RemoteStore}. Only
 * the server needs the Netty and bcrypt modules.
 */
module io.holdfast.net {
  requires transitive io.holdfast.kv;
  requires com.fasterxml.jackson.core;
  requires com.fasterxml.jackson.jr.ob;
  requires io.github.resilience4j.circuitbreaker;
  requires io.github.resilience4j.core;
  requires io.nats.jnats;
  requires static micrometer.core;
  requires static spring.security.crypto;
  requires static io.netty.buffer;
  requires static io.netty.codec;
  requires static io.netty.codec.http;
  requires static io.netty.common;
  requires static io.netty.handler;
  requires static io.netty.transport;
  requires static io.netty.transport.classes.epoll;
  requires static jdk.management;
  requires org.slf4j;

  exports io.holdfast.net;
  exports io.holdfast.net.access;
  exports io.holdfast.net.access.internal to
      io.holdfast.console,
      io.holdfast.node;
  exports io.holdfast.net.connection;
  exports io.holdfast.net.extension;
  exports io.holdfast.net.extension.internal to
      io.holdfast.node;
  exports io.holdfast.net.http;
  exports io.holdfast.net.http.internal to
      io.holdfast.cli,
      io.holdfast.console,
      io.holdfast.node;
  exports io.holdfast.net.jetstream;
  exports io.holdfast.net.jetstream.internal.consumer to
      io.holdfast.cli;
  exports io.holdfast.net.json;
  exports io.holdfast.net.protocol;
  exports io.holdfast.net.protocol.internal to
      io.holdfast.cli;
  exports io.holdfast.net.remote;
  exports io.holdfast.net.remote.internal.connection to
      io.nats.jnats;
  exports io.holdfast.net.server;
  exports io.holdfast.net.tls;
}
