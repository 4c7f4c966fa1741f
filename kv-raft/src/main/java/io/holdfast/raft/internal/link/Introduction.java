package io.holdfast.raft.internal.link;

import org.jspecify.annotations.Nullable;

/**
 * A node's response to the inquiry {@link #QUESTION}. Unlike a hello, that inquiry cannot affect a
 * node that is founding a cluster.
 *
 * @param node its logical endpoint
 * @param cluster the cluster identity that it sends in a hello
 * @param details what it knows of its cluster, which the transport does not interpret
 */
public record Introduction(String node, String cluster, String details) {
  /** The start of the inquiry. The sender's own details may follow. */
  public static final String QUESTION = "identify\n";

  /** Returns null for the empty response of silence. */
  public static @Nullable Introduction parse(String text) {
    String[] parts = text.split("\n", 3);
    return parts.length < 3 ? null : new Introduction(parts[0], parts[1], parts[2]);
  }

  public String text() {
    return node + "\n" + cluster + "\n" + details;
  }

  /** Returns the details in a response, or an empty string. */
  public static String detailsIn(String text) {
    Introduction found = parse(text);
    return found == null ? "" : found.details();
  }
}
