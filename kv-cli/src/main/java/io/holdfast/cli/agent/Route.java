package io.holdfast.cli.agent;

import io.holdfast.net.server.internal.http.Exchange;
import java.util.List;

/**
 * A request that the agent serves.
 *
 * @param path the whole path or, if it ends with a slash, what precedes a name or an ID
 * @param waits whether the connection may stay open for long
 */
record Route(String method, String path, List<String> parameters, boolean waits, Handler handler) {
  @FunctionalInterface
  interface Handler {
    void handle(Exchange exchange, String name, Parameters parameters);
  }

  boolean matches(String requested) {
    return path.endsWith("/") ? requested.startsWith(path) : requested.equals(path);
  }
}
