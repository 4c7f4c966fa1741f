package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.UnavailableException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/**
 * The address that a server will listen on.
 *
 * @param purpose the text after "cannot listen" in error messages, such as {@code " for HTTP"}; may
 *     be empty
 * @param host the host as configured
 * @param socket the resolved address; port 0 selects any free port
 */
public record ListenAddress(String purpose, String host, InetSocketAddress socket) {
  /**
   * Checks that the address can be bound, then releases it. Another process may still take it
   * before the server starts.
   *
   * @throws UnavailableException if the address cannot be bound, for example because the port is in
   *     use
   */
  public void check() {
    try (var probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(socket);
    } catch (IOException e) {
      throw refusal(e);
    }
  }

  /**
   * Creates the exception that reports a failed bind.
   *
   * @param cause the bind failure
   * @return an exception that names the address, the cause and a remedy
   */
  public UnavailableException refusal(Throwable cause) {
    String found = String.valueOf(cause.getMessage());
    return new UnavailableException(
        "cannot listen"
            + purpose
            + " on "
            + host
            + ":"
            + socket.getPort()
            + ": "
            + found
            + "; "
            + remedy(found),
        cause);
  }

  private static String remedy(String found) {
    if (found.contains("Permission denied")) {
      return "this user may not bind that port; choose 1024 or higher";
    }
    return found.contains("Cannot assign requested address")
        ? "use an address of this machine"
        : "stop the process that uses that port or choose another one";
  }
}
