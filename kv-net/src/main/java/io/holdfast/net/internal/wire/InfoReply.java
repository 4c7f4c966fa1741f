package io.holdfast.net.internal.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import java.util.Locale;

/**
 * The reply to {@code INFO}, which describes the server.
 *
 * @param version the extension version
 * @param durability the durability of acknowledged writes
 * @param description a human-readable description of the store
 * @param ready whether this node accepts writes; false if it cannot reach a leader
 * @param leader the leader's client address as {@code HOST:PORT}, or empty if this node is the
 *     leader or knows none
 * @param cluster the cluster's ID, {@value #STANDALONE} for a single server, or empty if unknown
 * @param lockDelayMillis how much longer a restored store rejects owned keys in all buckets
 */
public record InfoReply(
    int version,
    Durability durability,
    String description,
    boolean ready,
    String leader,
    String cluster,
    long lockDelayMillis) {
  /** The {@link #cluster} of a server that is not part of one. */
  public static final String STANDALONE = "standalone";

  /** Encodes this reply as JSON. */
  public Bytes toReply() {
    return toReply("", SeenCheck.REACHED);
  }

  /** Also encodes the ID of the server's data directory, unless that is empty, and {@code seen}. */
  public Bytes toReply(String directoryId, SeenCheck seen) {
    return JsonBody.of(body ->
        seen.write(body)
            .number("version", version)
            .text("durability", durability.name().toLowerCase(Locale.ROOT))
            .text("description", description)
            .optionalFlag("unready", !ready)
            .optionalText("leader", leader)
            .optionalText("cluster", cluster)
            .optionalNumber("lock_delay_ms", lockDelayMillis, 0)
            .optionalText("directory_id", directoryId));
  }

  /** Decodes a successful reply. An unrecognized durability becomes {@code UNKNOWN}. */
  public static InfoReply read(JsonFields fields) {
    String named = fields.optionalText("durability").orElse("").toUpperCase(Locale.ROOT);
    var durability = Durability.UNKNOWN;
    for (Durability known : Durability.values()) {
      durability = known.name().equals(named) ? known : durability;
    }
    return new InfoReply(
        (int) fields.number("version"),
        durability,
        fields.optionalText("description").orElse(""),
        !fields.flag("unready"),
        fields.optionalText("leader").orElse(""),
        fields.optionalText("cluster").orElse(""),
        fields.number("lock_delay_ms", 0));
  }
}
