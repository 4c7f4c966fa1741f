package io.holdfast.net.internal.wire;

import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import java.util.List;

/**
 * The highest revision that a client has seen in a bucket, which it sends with {@code INFO}.
 *
 * @param bucket the bucket's name
 * @param incarnation the bucket's incarnation
 * @param revision the revision within that incarnation
 */
public record SeenRevision(String bucket, long incarnation, long revision) {
  /** The most that one request may contain. */
  public static final int MAX_PER_REQUEST = 64;

  /** The most that one of them adds to a request. */
  public static final int MAX_BYTES = 350;

  private static final String FIELD = "seen";

  /** Adds {@code seen} to the body of a request. */
  public static void write(JsonBody body, List<SeenRevision> seen) {
    body.objects(
        FIELD,
        seen,
        (out, each) ->
            out.text("bucket", each.bucket)
                .number("incarnation", each.incarnation)
                .number("revision", each.revision));
  }

  public static List<SeenRevision> read(JsonFields request) {
    List<JsonFields> seen = request.objects(FIELD);
    if (seen.size() > MAX_PER_REQUEST) {
      throw request.wrong(FIELD, "an array of at most " + MAX_PER_REQUEST + " buckets");
    }
    return seen.stream()
        .map(each ->
            new SeenRevision(
                each.text("bucket"), each.number("incarnation"), each.number("revision")))
        .toList();
  }
}
