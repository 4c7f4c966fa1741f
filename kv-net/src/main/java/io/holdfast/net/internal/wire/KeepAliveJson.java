package io.holdfast.net.internal.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.LeaseKeeper.Renewal;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import java.util.List;

/**
 * The request and reply of a keep-alive. It uses the subject of {@code TXN}, so that the
 * permissions that let a user renew a lease by writing also cover it.
 */
public final class KeepAliveJson {
  private static final String LEASES = "keep_alive";

  /** The result of a keep-alive, with the incarnation and last revision of its bucket. */
  public record Reply(long incarnation, long revision, LeaseKeeper.Result result) {}

  private KeepAliveJson() {}

  /** Encodes a request. */
  public static Bytes request(List<Renewal> renewals, boolean urgent, long timeoutMillis) {
    return JsonBody.of(body ->
        body.number("v", Version.CURRENT)
            .objects(LEASES, renewals, KeepAliveJson::write)
            .optionalFlag("urgent", urgent)
            .number("timeout_ms", timeoutMillis));
  }

  private static void write(JsonBody body, Renewal renewal) {
    body.text("lease", renewal.lease().toString())
        .number("ttl_ms", TtlMillis.of(renewal.ttl()))
        .optionalNumber("lease_ns", renewal.renewedNanos(), 0);
  }

  /** Returns whether a {@code TXN} request is a keep-alive. */
  public static boolean isRequest(JsonFields fields) {
    return fields.has(LEASES);
  }

  /** Decodes the leases of a request. */
  public static List<Renewal> renewals(JsonFields request) {
    for (String field : List.of("conditions", "operations", "request", "after")) {
      if (request.has(field)) {
        throw request.wrong(field, "absent from a keep-alive");
      }
    }
    return request.objects(LEASES).stream()
        .map(each ->
            new Renewal(
                LeaseRef.parse(each.text("lease")),
                TtlMillis.toTtl(Math.max(0, each.number("ttl_ms"))),
                each.number("lease_ns", 0)))
        .toList();
  }

  /** Returns whether a request must not wait for others. */
  public static boolean isUrgent(JsonFields request) {
    return request.flag("urgent");
  }

  /** Encodes a reply. */
  public static Bytes reply(Reply kept, boolean standalone) {
    return JsonBody.of(body -> {
      body.number("incarnation", kept.incarnation())
          .number("revision", kept.revision())
          .number("lease_ns", kept.result().leaseNanos())
          .optionalFlag("standalone", standalone);
      writeIndexes(body, "refused", kept.result().refused());
      writeIndexes(body, "behind", kept.result().behind());
    });
  }

  private static void writeIndexes(JsonBody body, String name, List<Integer> indexes) {
    if (!indexes.isEmpty()) {
      body.objects(name, indexes, (item, index) -> item.number("index", index));
    }
  }

  /** Decodes a reply that has no {@code error} field. */
  public static Reply read(JsonFields reply) {
    return new Reply(
        reply.number("incarnation"),
        reply.number("revision"),
        new LeaseKeeper.Result(
            reply.number("lease_ns"), indexes(reply, "refused"), indexes(reply, "behind")));
  }

  private static List<Integer> indexes(JsonFields reply, String name) {
    return reply.objects(name).stream().map(item -> (int) item.number("index")).toList();
  }

  /** Returns whether a reply is from a server that is not part of a cluster. */
  public static boolean isStandalone(JsonFields reply) {
    return reply.flag("standalone");
  }
}
