package io.holdfast.cli.config;

import io.holdfast.kv.Names;
import io.holdfast.net.access.BucketRight;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.SubjectRules;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses a user's access rights: {@code buckets} by bucket, and NATS-style {@code permissions} by
 * subject.
 */
final class PermissionKeys {
  private static final Permissions NOTHING =
      new Permissions(SubjectRules.NONE, SubjectRules.NONE, false);

  private PermissionKeys() {}

  /** Returns the user's permissions, or {@code fallback} if none are configured. */
  static Permissions of(SectionReader user, Permissions fallback) {
    Map<String, BucketRight> rights = buckets(user);
    boolean monitor = user.flag("monitor");
    if (rights.isEmpty() && !monitor) {
      return bySubject(user, "permissions", fallback, SubjectRules.ALL);
    }
    // With a bucket allow-list, an omitted publish or subscribe rule grants nothing extra.
    Permissions granted = bySubject(user, "permissions", NOTHING, SubjectRules.NONE).and(rights);
    return monitor ? granted.andMonitoring() : granted;
  }

  /**
   * Reads the subject permissions under {@code key}.
   *
   * @param fallback the result if the key is absent
   * @param side the rules to use if publish or subscribe is omitted
   */
  static Permissions bySubject(
      SectionReader fields, String key, Permissions fallback, SubjectRules side) {
    SectionReader named = fields.section(key);
    if (named == null) {
      return fallback;
    }
    var permissions =
        new Permissions(
            named.attempt(() -> rules(named, "publish", side), SubjectRules.NONE),
            named.attempt(() -> rules(named, "subscribe", side), SubjectRules.NONE),
            false);
    named.rejectUnknownKeys();
    return permissions;
  }

  private static SubjectRules rules(SectionReader fields, String key, SubjectRules fallback) {
    Node node = fields.node(key);
    if (node == null) {
      return fallback;
    }
    if (!(node instanceof Node.Section)) {
      List<String> allow = fields.texts(node, key);
      return fields.at(node, key, () -> new SubjectRules(allow, List.of()));
    }
    SectionReader both = fields.section(node, key);
    Node allow = both.node("allow");
    Node deny = both.node("deny");
    both.rejectUnknownKeys();
    List<String> allowed = allow == null ? fallback(deny) : both.texts(allow, "allow");
    List<String> denied = deny == null ? List.of() : both.texts(deny, "deny");
    return fields.at(node, key, () -> new SubjectRules(allowed, denied));
  }

  /** Returns the implied allow-list: a rule with only a deny-list allows everything else. */
  private static List<String> fallback(@Nullable Node deny) {
    return deny == null ? List.of() : List.of(">");
  }

  private static Map<String, BucketRight> buckets(SectionReader user) {
    SectionReader buckets = user.section("buckets");
    var rights = new LinkedHashMap<String, BucketRight>();
    if (buckets != null) {
      buckets
          .entries()
          .forEach((bucket, node) ->
              rights.put(name(buckets, bucket, node), right(buckets, bucket, node)));
    }
    return rights;
  }

  private static String name(SectionReader buckets, String bucket, Node node) {
    return bucket.equals("*") ? bucket : buckets.at(node, bucket, () -> Names.checkBucket(bucket));
  }

  private static BucketRight right(SectionReader buckets, String bucket, Node node) {
    String word = buckets.text(node, bucket);
    for (BucketRight right : BucketRight.values()) {
      if (right.name().toLowerCase(Locale.ROOT).equals(word)) {
        return right;
      }
    }
    throw buckets.invalid(node, bucket, word, "is '" + word + "', expected read, write or manage");
  }
}
