package io.holdfast.net.server.internal.jetstream.wire;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.net.internal.wire.Subjects;
import org.jspecify.annotations.Nullable;

/**
 * Maps a bucket to its NATS names. Bucket {@code B} is stream {@code KV_B}, and its key {@code k}
 * is subject {@code $KV.B.k}. Immutable.
 */
public final class StreamName {
  public static final String SUBJECT_ROOT = "$KV.";
  private static final String STREAM_PREFIX = "KV_";

  private final String bucket;
  private final String stream;
  private final String prefix;

  /** The bucket name must have passed {@link Names#checkBucket}. */
  public StreamName(String bucket) {
    this.bucket = bucket;
    this.stream = STREAM_PREFIX + bucket;
    this.prefix = SUBJECT_ROOT + bucket + '.';
  }

  /** Parses {@code KV_<bucket>}, or returns null if the name is invalid. */
  public static @Nullable StreamName ofStream(String stream) {
    return stream.startsWith(STREAM_PREFIX)
        ? ofBucket(stream.substring(STREAM_PREFIX.length()))
        : null;
  }

  /** Returns a bucket's stream name, or null if the bucket name is invalid. */
  public static @Nullable StreamName ofBucket(String bucket) {
    try {
      return new StreamName(Names.checkBucket(bucket));
    } catch (InvalidArgumentException e) {
      return null;
    }
  }

  public String bucket() {
    return bucket;
  }

  /** Returns {@code KV_<bucket>}. */
  public String stream() {
    return stream;
  }

  /** Returns the subject prefix {@code $KV.<bucket>.}. */
  public String prefix() {
    return prefix;
  }

  /** Returns the pattern {@code $KV.<bucket>.>}. */
  public String subjects() {
    return prefix + '>';
  }

  /** Converts a subject filter to a key filter, or returns null if it cannot match this stream. */
  public @Nullable String keyFilter(String subjectFilter) {
    if (subjectFilter.startsWith(prefix)) {
      return subjectFilter.substring(prefix.length());
    }
    if (!Subjects.overlap(subjectFilter, subjects())) {
      return null;
    }
    int first = subjectFilter.indexOf('.');
    int second = first < 0 ? -1 : subjectFilter.indexOf('.', first + 1);
    // An overlapping filter with fewer than three tokens must end in '>', so it matches all keys.
    boolean endsBeforeKey = second < 0 || subjectFilter.startsWith(">");
    return endsBeforeKey ? ">" : subjectFilter.substring(second + 1);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StreamName that && bucket.equals(that.bucket);
  }

  @Override
  public int hashCode() {
    return bucket.hashCode();
  }

  @Override
  public String toString() {
    return stream;
  }
}
