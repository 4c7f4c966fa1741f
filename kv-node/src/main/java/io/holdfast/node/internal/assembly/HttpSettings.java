package io.holdfast.node.internal.assembly;

import io.holdfast.kv.InvalidArgumentException;
import java.net.InetAddress;
import java.net.UnknownHostException;

/** The HTTP listen address. Port 0 picks a free port. */
public record HttpSettings(String host, int port, boolean encrypted) {
  public HttpSettings {
    if (host.isBlank()) {
      throw new InvalidArgumentException("HTTP host is empty; specify an address of this machine");
    }
    if (port < 0 || port > 65_535) {
      throw new InvalidArgumentException("HTTP port must be 0 to 65535, got " + port);
    }
  }

  /** Resolves the host, which must be loopback unless {@code exposed} (guarantees G41, G44). */
  InetAddress address(boolean exposed) {
    InetAddress address;
    try {
      address = InetAddress.getByName(host);
    } catch (UnknownHostException e) {
      throw new InvalidArgumentException(
          "HTTP host '" + host + "' is unknown; use a name or address of this machine", e);
    }
    if (!address.isLoopbackAddress() && !exposed) {
      if (encrypted) {
        throw new InvalidArgumentException(
            "HTTPS host '%s' can be reached from other machines, and the server has no users: add some, or listen on 127.0.0.1"
                .formatted(host));
      }
      throw new InvalidArgumentException(
          "HTTP host '"
              + host
              + "' can be reached from other machines, and the endpoints have no "
              + "encryption; listen on 127.0.0.1, use --https, pass --expose-metrics to publish only probes and"
              + " metrics, or pass --insecure on a trusted network");
    }
    return address;
  }
}
