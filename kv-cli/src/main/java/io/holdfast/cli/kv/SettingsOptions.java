package io.holdfast.cli.kv;

import io.holdfast.cli.support.DurationConverter;
import io.holdfast.cli.support.Limits;
import io.holdfast.kv.BucketConfig;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Bucket settings from the command line. Omitted settings are null. */
final class SettingsOptions {
  @Option(
      names = "--history",
      paramLabel = "N",
      description =
          "Entries to keep per key, 1 to 64 (initially 1). With more than one, the"
              + " previous value reappears when a value expires.")
  private @Nullable Integer history;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Expire every entry after this time; 0s disables expiry (initially 0s).")
  private @Nullable Duration ttl;

  @Option(
      names = "--marker-ttl",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Keep a marker this long when a key expires, at least 1s; 0s disables markers"
              + " (initially 0s). With a history above 1, this is also the minimum TTL of a"
              + " value.")
  private @Nullable Duration markerTtl;

  @Option(
      names = "--max-value",
      paramLabel = "SIZE",
      converter = LimitConverter.class,
      description =
          "Maximum value size, such as 500 or 64k; 'none' uses the server's limit, 1m by"
              + " default (initially none).")
  private @Nullable Long maxValue;

  @Option(
      names = "--max-bytes",
      paramLabel = "SIZE",
      converter = LimitConverter.class,
      description =
          "Maximum bucket size, such as 64k or 1g, or 'none' (initially none). A full"
              + " bucket rejects writes.")
  private @Nullable Long maxBytes;

  @Option(names = "--description", paramLabel = "TEXT", description = "Description of the bucket.")
  private @Nullable String description;

  /** Returns whether no setting was given. */
  boolean isEmpty() {
    return history == null
        && ttl == null
        && markerTtl == null
        && maxValue == null
        && maxBytes == null
        && description == null;
  }

  /** Returns {@code from} with the given settings applied. */
  BucketConfig onto(BucketConfig from) {
    var settings = from.toBuilder();
    if (history != null) {
      Limits.check("--history", history, 1, BucketConfig.MAX_HISTORY);
      settings.history(history);
    }
    if (ttl != null) {
      settings.ttl(ttl);
    }
    if (markerTtl != null) {
      settings.limitMarkerTtl(markerTtl);
    }
    if (maxValue != null) {
      settings.maxValueBytes(limit("--max-value", maxValue));
    }
    if (maxBytes != null) {
      settings.maxBytes(limit("--max-bytes", maxBytes));
    }
    if (description != null) {
      settings.description(description);
    }
    return settings.build();
  }

  private static long limit(String option, long size) {
    if (size != LimitConverter.NONE) {
      Limits.check(option, size, 1);
    }
    return size;
  }
}
