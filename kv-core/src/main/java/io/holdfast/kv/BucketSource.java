package io.holdfast.kv;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A bucket from which a server copies entries, as in the NATS {@code sources} setting. Key {@code
 * k} in bucket {@code B} has the subject {@code $KV.B.k}. Immutable.
 *
 * @param bucket the source bucket, which need not exist yet
 * @param mappings select and rename subjects; the first match applies
 * @param startRevision the first revision to copy, or 0 for all retained entries
 * @param startEpochNanos the earliest creation time to copy, in epoch nanoseconds, or 0 for no
 *     bound
 */
public record BucketSource(
    String bucket, List<Mapping> mappings, long startRevision, long startEpochNanos) {
  /**
   * A subject mapping; see {@code SubjectTransform}.
   *
   * @param source the subject pattern to match
   * @param destination the template for the new subject
   */
  public record Mapping(String source, String destination) {}

  /** Copies the list. */
  public BucketSource {
    mappings = List.copyOf(mappings);
  }

  /**
   * Returns the ID under which copy progress is stored: the bucket, patterns and destinations
   * separated by spaces, as in the {@code Nats-Stream-Source} header. Changing a mapping changes
   * the ID and restarts the copy.
   */
  public String id() {
    return bucket
        + ' '
        + mappings.stream().map(Mapping::source).collect(Collectors.joining("\f"))
        + ' '
        + mappings.stream().map(Mapping::destination).collect(Collectors.joining("\f"));
  }
}
