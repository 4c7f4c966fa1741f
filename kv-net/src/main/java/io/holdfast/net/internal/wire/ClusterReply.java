package io.holdfast.net.internal.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.ClusterStatus.Role;
import io.holdfast.kv.internal.cluster.NodeCredentials;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the JSON replies of {@code ClusterService}. */
public final class ClusterReply {
  private ClusterReply() {}

  public static Bytes of(ClusterStatus status) {
    return JsonBody.of(body ->
        body.text("cluster", status.cluster())
            .number("version", status.version())
            .number("term", status.term())
            .objects(
                "nodes",
                status.nodes(),
                (node, each) ->
                    node.text("name", each.name())
                        .number("number", each.number())
                        .number("incarnation", each.incarnation())
                        .text("address", each.address())
                        .text("role", each.role().name().toLowerCase(Locale.ROOT))
                        .flag("answers", each.answers())
                        .number("applied", each.applied())
                        .text("release", each.release())
                        .text("clients", each.clients())
                        .optionalFlag("unready", !each.ready())
                        .optionalFlag("slow_disk", each.slowDisk())));
  }

  /** Decodes a successful status reply. */
  public static ClusterStatus status(JsonFields fields) {
    return new ClusterStatus(
        fields.text("cluster"),
        fields.number("version"),
        fields.number("term"),
        fields.objects("nodes").stream().map(ClusterReply::node).toList());
  }

  private static NodeStatus node(JsonFields node) {
    return new NodeStatus(
        node.text("name"),
        (int) node.number("number"),
        (int) node.number("incarnation"),
        node.text("address"),
        role(node.text("role")),
        node.flag("answers"),
        node.number("applied"),
        node.text("release"),
        node.text("clients"),
        node.flag("answers") && !node.flag("unready"),
        node.flag("slow_disk"));
  }

  /** A newer server may send roles that this version does not know. */
  private static Role role(String text) {
    for (Role role : Role.values()) {
      if (role.name().toLowerCase(Locale.ROOT).equals(text)) {
        return role;
      }
    }
    return Role.UNKNOWN;
  }

  /** Encodes the nodes' credentials. */
  public static Bytes ofCredentials(List<NodeCredentials> nodes) {
    return JsonBody.of(body ->
        body.objects(
            "credentials",
            nodes,
            (out, node) ->
                out.text("node", node.node())
                    .optionalNumber("certificate_end", seconds(node.certificateEnd()), 0)
                    .optionalNumber("ca_end", seconds(node.authorityEnd()), 0)
                    .text("users", node.users())
                    .objects(
                        "previous_passwords",
                        node.previousPasswords().entrySet(),
                        (row, each) ->
                            row.text("user", each.getKey()).number("clients", each.getValue()))));
  }

  /** Decodes the nodes' credentials. */
  public static List<NodeCredentials> credentials(JsonFields fields) {
    return fields.objects("credentials").stream()
        .map(node ->
            new NodeCredentials(
                node.text("node"),
                instant(node, "certificate_end"),
                instant(node, "ca_end"),
                node.text("users"),
                node.objects("previous_passwords").stream()
                    .collect(
                        Collectors.toMap(
                            row -> row.text("user"), row -> row.number("clients"), Long::sum))))
        .toList();
  }

  private static long seconds(@Nullable Instant time) {
    return time == null ? 0 : time.getEpochSecond();
  }

  private static @Nullable Instant instant(JsonFields fields, String name) {
    return fields.has(name) ? Instant.ofEpochSecond(fields.number(name)) : null;
  }

  public static Bytes token(String token) {
    return JsonBody.of(body -> body.text("token", token));
  }

  /** Returns the join token from a successful reply. */
  public static String token(JsonFields fields) {
    return fields.text("token");
  }

  public static Bytes done() {
    return JsonBody.of(body -> body.flag("done", true));
  }
}
