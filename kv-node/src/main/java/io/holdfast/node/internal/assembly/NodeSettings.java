package io.holdfast.node.internal.assembly;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.node.internal.NodeCertificates;
import io.holdfast.raft.internal.options.DiskLimits;
import io.holdfast.raft.internal.options.ScrubOptions;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.Disk;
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
public record NodeSettings(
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
    Disk disk,
    DiskLimits diskLimits,
    @Nullable ClusterSetting cluster,
    @Nullable String advertise,
    @Nullable QuotaSetting quota) {

  /** Returns the resolved HTTP host, or null if HTTP is disabled. */
  @Nullable InetAddress httpHost() {
    if (http == null) {
      return null;
    }
    if (http.encrypted() && tls == null) {
      throw new InvalidArgumentException(
          "HTTPS uses the certificate for clients, and there is none: configure TLS, or use HTTP");
    }
    return http.address(insecure || exposeMetrics || (http.encrypted() && access.requireLogin()));
  }

  /** Loads the certificates that the node would use. */
  NodeCertificates certificates() {
    return new NodeCertificates(tlsInUse(tls), cluster == null ? null : cluster.options());
  }

  /** Returns {@code options}, or null if the node has no port that would use them. */
  @Nullable TlsOptions tlsInUse(@Nullable TlsOptions options) {
    return serving || (http != null && http.encrypted()) ? options : null;
  }

  String name() {
    return cluster == null ? "standalone" : cluster.options().self();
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
      builder.consumers(DataDirectory.serverFolder(data).resolve("consumers"));
    }
    return (registry == null ? builder : builder.meters(registry)).build();
  }
}
