package io.holdfast.net.server.internal;

import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.connection.Greeting;
import io.holdfast.net.server.internal.connection.Hello;
import io.holdfast.net.server.internal.protocol.ServerFrame;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Supplies the {@link ServerInfo}, whose port is known only after binding. Thread-safe. */
final class ServerInfoProvider implements Greeting {
  private final String serverId;
  private final ServerOptions options;
  private volatile ServerInfo info;

  ServerInfoProvider(String serverId, ServerOptions options, boolean clustered) {
    this.serverId = serverId;
    this.options = options;
    this.info = new ServerInfo(serverId, options.host(), options.port(), options, clustered, "");
  }

  /** Records the bound address. */
  void boundTo(InetSocketAddress address) {
    info =
        new ServerInfo(serverId, options.host(), address.getPort(), options, info.clustered(), "");
  }

  /** Records the cluster's ID. Clients see only a digest, because they have not logged in yet. */
  void joined(String cluster) {
    ServerInfo before = info;
    String digest = UUID.nameUUIDFromBytes(cluster.getBytes(StandardCharsets.UTF_8)).toString();
    info =
        new ServerInfo(serverId, before.host(), before.port(), options, before.clustered(), digest);
  }

  @Override
  public ServerFrame.Info frame(Hello hello) {
    return info.frame(hello);
  }
}
