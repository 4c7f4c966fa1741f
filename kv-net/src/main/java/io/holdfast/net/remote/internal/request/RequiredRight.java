package io.holdfast.net.remote.internal.request;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The right on a bucket that permits a request.
 *
 * @param level {@code read}, {@code write} or {@code manage}
 */
public record RequiredRight(String bucket, String level) {
  private static final Pattern BUCKET =
      Pattern.compile(
          "(?:^\\$KV\\.|\\.KV_|^\\$HOLDFAST\\.API\\.(?:STATUS|GET|LIST|TXN)\\.)([\\w-]+)");

  private static final Pattern MANAGING =
      Pattern.compile("\\.STREAM\\.(CREATE|UPDATE|DELETE|MSG\\.DELETE)\\.");
  private static final Pattern WRITING =
      Pattern.compile("^\\$KV\\.|\\.API\\.(TXN|STREAM\\.PURGE)\\.");

  /** Returns the right that permits publishing to a subject, or empty if it names no bucket. */
  public static Optional<RequiredRight> forSubject(String subject) {
    Matcher bucket = BUCKET.matcher(subject);
    if (!bucket.find()) {
      return Optional.empty();
    }
    String level =
        MANAGING.matcher(subject).find()
            ? "manage"
            : WRITING.matcher(subject).find() ? "write" : "read";
    return Optional.of(new RequiredRight(bucket.group(1), level));
  }

  /** Says what to ask for. Recipes read first, so their first denial understates their need. */
  static String remedy(String subject) {
    return forSubject(subject)
        .map(right ->
            "ask for '%s: %s' in this user's buckets%s, or for that permission"
                .formatted(
                    right.bucket,
                    right.level,
                    right.level.equals("read")
                        ? " (locks, leases and other writers need '%s: write', or '%s: manage' to create the bucket)"
                            .formatted(right.bucket, right.bucket)
                        : ""))
        .orElse("ask for that permission");
  }
}
