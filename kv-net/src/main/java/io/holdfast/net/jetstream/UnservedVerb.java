package io.holdfast.net.jetstream;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An unsupported JetStream API verb, listed so that its error has the response type that clients expect.
 * @param verb the subject tokens after {@code $JS.API.}
 * @param ofClusters whether nats-server supports it only in cluster mode
 */
record UnservedVerb(String verb, String type, boolean ofClusters) {
  private static final List<UnservedVerb> ALL =
      List.of(
          new UnservedVerb("STREAM.SNAPSHOT", "stream_snapshot_response", false),
          new UnservedVerb("STREAM.RESTORE", "stream_restore_response", false),
          new UnservedVerb("STREAM.LEADER.STEPDOWN", "stream_leader_stepdown_response", true),
          new UnservedVerb("STREAM.PEER.REMOVE", "stream_remove_peer_response", true),
          new UnservedVerb("CONSUMER.LEADER.STEPDOWN", "consumer_leader_stepdown_response", true),
          new UnservedVerb("CONSUMER.PAUSE", "consumer_pause_response", false),
          new UnservedVerb("CONSUMER.UNPIN", "consumer_unpin_response", false),
          new UnservedVerb("META.LEADER.STEPDOWN", "meta_leader_stepdown_response", true),
          new UnservedVerb("SERVER.REMOVE", "meta_server_remove_response", true),
          new UnservedVerb("ACCOUNT.PURGE", "account_purge_response", false));

  /**
 * Returns the response type for {@code rest}, the subject after {@code $JS.API.}.
 */
  static String typeOf(String rest) {
    UnservedVerb verb = of(rest);
    return verb == null ? "system_response" : verb.type();
  }

  /**
 * Returns the error for an unsupported or unknown subject.
 */
  static ApiError errorOf(String rest) {
    UnservedVerb verb = of(rest);
    if (verb == null) {
      return ApiError.badRequest("no such API subject");
    }
    return verb.ofClusters()
        ? new ApiError(503, 10010, "JetStream clustering support required")
        : ApiError.badRequest(verb.verb() + " is not supported");
  }

  private static @Nullable UnservedVerb of(String rest) {
    for (UnservedVerb each : ALL) {
      if (rest.equals(each.verb()) || rest.startsWith(each.verb() + ".")) {
        return each;
      }
    }
    return null;
  }
}
