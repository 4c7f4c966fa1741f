package io.holdfast.net.server.internal.jetstream.wire;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An unsupported JetStream API verb, listed so that its error has the response type that clients
 * expect.
 *
 * @param verb the subject tokens after {@code $JS.API.}
 * @param clusterOnly whether nats-server supports it only in cluster mode
 */
record UnsupportedVerb(String verb, String type, boolean clusterOnly) {
  private static final List<UnsupportedVerb> ALL =
      List.of(
          new UnsupportedVerb("STREAM.SNAPSHOT", "stream_snapshot_response", false),
          new UnsupportedVerb("STREAM.RESTORE", "stream_restore_response", false),
          new UnsupportedVerb("STREAM.PEER.REMOVE", "stream_remove_peer_response", true),
          new UnsupportedVerb(
              "CONSUMER.LEADER.STEPDOWN", "consumer_leader_stepdown_response", true),
          new UnsupportedVerb("CONSUMER.PAUSE", "consumer_pause_response", false),
          new UnsupportedVerb("CONSUMER.UNPIN", "consumer_unpin_response", false),
          new UnsupportedVerb("META.LEADER.STEPDOWN", "meta_leader_stepdown_response", true),
          new UnsupportedVerb("SERVER.REMOVE", "meta_server_remove_response", true),
          new UnsupportedVerb("ACCOUNT.PURGE", "account_purge_response", false));

  /** Returns the response type for {@code rest}, the subject after {@code $JS.API.}. */
  static String typeOf(String rest) {
    UnsupportedVerb verb = of(rest);
    return verb == null ? "system_response" : verb.type();
  }

  /** Returns the error for an unsupported or unknown subject. */
  static ApiError errorOf(String rest) {
    UnsupportedVerb verb = of(rest);
    if (verb == null) {
      return ApiError.badRequest("no such API subject");
    }
    return verb.clusterOnly()
        ? new ApiError(503, 10010, "JetStream clustering support required")
        : ApiError.badRequest(
            verb.verb()
                + " is not supported"
                + (verb.verb().startsWith("STREAM.")
                    ? ": use 'holdfast backup' and 'holdfast restore', or 'holdfast kv copy' to move a bucket between NATS and Holdfast"
                    : ""));
  }

  private static @Nullable UnsupportedVerb of(String rest) {
    for (UnsupportedVerb each : ALL) {
      if (rest.equals(each.verb()) || rest.startsWith(each.verb() + ".")) {
        return each;
      }
    }
    return null;
  }
}
