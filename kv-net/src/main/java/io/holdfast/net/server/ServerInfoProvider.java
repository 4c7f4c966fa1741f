package io.holdfast.net.server;

import io.holdfast.net.connection.Greeting;
import io.holdfast.net.connection.Hello;
import io.holdfast.net.protocol.ServerFrame;
import java.net.InetSocketAddress;

/** Supplies the {@link ServerInfo}, whose port is known only after binding. Thread-safe. */
final class ServerInfoProvider implements Greeting {
  private final String serverId;
  private final ServerOptions options;
  private volatile ServerInfo info;

  ServerInfoProvider(String serverId, ServerOptions options, boolean clustered) {
    this.serverId = serverId;
    this.options = options;
    this.info = new ServerInfo(serverId, options.host(), options.port(), options, clustered);
  }

  /** Records the bound address. */
  void boundTo(InetSocketAddress address) {
    info = new ServerInfo(serverId, options.host(), address.getPort(), options, info.clustered());
  }

  @Override
  public ServerFrame.Info frame(Hello hello) {
    return info.frame(hello);
  }
}
