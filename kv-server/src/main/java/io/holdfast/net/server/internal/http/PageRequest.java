package io.holdfast.net.server.internal.http;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/**
 * An HTTP request. Missing headers are empty strings.
 *
 * @param from the client's address
 * @param host the {@code Host} header
 * @param authorization the {@code Authorization} header
 * @param query the decoded query parameters
 */
public record PageRequest(
    InetAddress from, String host, String authorization, Map<String, List<String>> query) {
  /** Returns the first value of a query parameter, or an empty string. */
  public String parameter(String name) {
    return query.getOrDefault(name, List.of("")).get(0);
  }

  @Override
  public String toString() {
    return "HTTP request from " + from.getHostAddress();
  }
}
