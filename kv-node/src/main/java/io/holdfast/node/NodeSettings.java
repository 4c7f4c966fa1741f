package io.holdfast.node;

import io.holdfast.net.access.AccessRules;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.raft.DiskLimits;
import io.holdfast.raft.ScrubOptions;
import io.holdfast.raft.StorageView;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The settings collected by the node builder.
 *
 * @param data the data directory, or null for memory
 * @param serving whether to serve NATS clients
 * @param insecure whether unprotected non-loopback addresses are allowed
 * @param tls null for plaintext
 * @param http null to disable HTTP
 * @param cluster null for a standalone node
 * @param advertise the client address, or null to use the listen address
 * @param quota the quota to set, or null to keep the stored one
 */
record NodeSettings(
    @Nullable Path data,
    boolean serving,
    String host,
    int port,
    boolean insecure,
    AccessRules access,
    @Nullable TlsOptions tls,
    Consumer<ServerOptions.Builder> limits,
    @Nullable HttpSettings http,
    boolean exposeMetrics,
    @Nullable MeterRegistry meters,
    ScrubOptions scrub,
    DiskLimits diskLimits,
    @Nullable ClusterSetting cluster,
    @Nullable String advertise,
    @Nullable QuotaSetting quota) {

  /** Returns the resolved HTTP host, or null if HTTP is disabled. */
  @Nullable InetAddress httpHost() {
    return http == null ? null : http.address(insecure || exposeMetrics);
  }

  /** Returns the client address to advertise for a server bound to {@code at}. */
  String advertised(InetSocketAddress at) {
    if (advertise != null) {
      return advertise;
    }
    // Clients cannot connect to a wildcard address, so use the peer host.
    String name =
        at.getAddress().isAnyLocalAddress() && cluster != null
            ? cluster.options().own().getHostString()
            : host;
    return (name.indexOf(':') < 0 ? name : "[" + name + "]") + ":" + at.getPort();
  }

  ServerOptions server(@Nullable MeterRegistry registry) {
    var builder = ServerOptions.builder();
    if (cluster != null) {
      builder.serverName(cluster.options().self());
    }
    limits.accept(builder);
    builder.host(host).port(port).insecure(insecure).access(access).tls(tls);
    if (data != null) {
      builder.consumers(StorageView.serverFolder(data).resolve("consumers"));
    }
    return (registry == null ? builder : builder.meters(registry)).build();
  }
}
