package io.holdfast.net.server.internal.access;

import io.holdfast.net.access.SubjectRules;
import io.holdfast.net.internal.wire.Subjects;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Applies a user's deny rules to the keys that a JetStream request selects by its body or by a
 * wildcard (guarantee G40). A request that selects by revision or time counts as one for all keys.
 *
 * @param rules the user's rules for publishing
 * @param stream the name of a stream, which begins with {@code KV_}
 */
record DeniedKeys(SubjectRules rules, String stream) {
  private static final String API = "$JS.API.";
  private static final String KEYS = "$KV.";
  private static final String STREAMS = "KV_";
  private static final Pattern REQUEST =
      Pattern.compile(
          "\\$JS\\.API\\.(STREAM\\.(?:PURGE|UPDATE|CREATE|MSG\\.GET|MSG\\.DELETE)|DIRECT\\.GET"
              + "|CONSUMER\\.(?:(?:DURABLE\\.)?CREATE|LIST|NAMES))\\.(KV_[^.]+)(?:\\.(.*))?",
          Pattern.DOTALL);

  /** Returns whether a request to {@code subject}, which has no domain, can reach a denied key. */
  static boolean areReachedBy(SubjectRules rules, String subject, Map<?, ?> body) {
    Matcher request = REQUEST.matcher(subject);
    if (!request.matches()) {
      return false;
    }
    var denied = new DeniedKeys(rules, request.group(2));
    String rest = request.group(3);
    return switch (request.group(1)) {
      case "STREAM.PURGE" -> denied.anyOf(selected(body, "filter"), rules::deniesAnyOf);
      case "STREAM.MSG.DELETE" -> rules.deniesAnyOf(denied.allKeys());
      case "STREAM.MSG.GET" ->
          denied.anyOf(selected(body, "last_by_subj", "next_by_subj"), denied::hidesValue);
      case "DIRECT.GET" ->
          denied.anyOf(
              rest == null || rest.isEmpty()
                  ? selected(body, "last_by_subj", "next_by_subj", "multi_last")
                  : List.of(rest),
              keys -> rules.deniesAnyOf(denied.directGet(keys)));
      case "STREAM.CREATE", "STREAM.UPDATE" ->
          body.get("republish") != null && denyCopying(rules, denied.stream);
      // These lead to the inboxes of other clients' watches, to which the user could subscribe.
      case "CONSUMER.LIST", "CONSUMER.NAMES" -> denied.areConsumedBy(Map.of());
      default -> denied.areConsumedBy(body.get("config") instanceof Map<?, ?> it ? it : Map.of());
    };
  }

  /** Returns whether a stream has a key whose value the user must not copy elsewhere. */
  static boolean denyCopying(SubjectRules rules, String stream) {
    if (!stream.startsWith(STREAMS)) {
      return false;
    }
    var denied = new DeniedKeys(rules, stream);
    return denied.hidesValue(denied.allKeys());
  }

  /** A consumer without values lists the keys, which a rule against gets does not forbid. */
  private boolean areConsumedBy(Map<?, ?> config) {
    boolean values = !Boolean.TRUE.equals(config.get("headers_only"));
    return anyOf(
        selected(config, "filter_subject", "filter_subjects"),
        keys ->
            hasRuleForKeys(API + "CONSUMER.CREATE." + stream + ".NAME.", keys)
                || (values && hidesValue(keys)));
  }

  private boolean hidesValue(String keys) {
    return hasRuleForKeys(directGet(""), keys);
  }

  /** A rule that names no keys, such as {@code $JS.API.DIRECT.GET.>}, denies only its own verb. */
  private boolean hasRuleForKeys(String verb, String keys) {
    return rules.deny().stream()
        .anyMatch(
            rule -> !Subjects.covers(rule, verb + ">") && Subjects.overlap(rule, verb + keys));
  }

  private String directGet(String keys) {
    return API + "DIRECT.GET." + stream + "." + keys;
  }

  private String allKeys() {
    return KEYS + stream.substring(STREAMS.length()) + ".>";
  }

  /** Anything but a filter within the bucket counts as all keys. */
  private boolean anyOf(List<?> filters, Predicate<String> isDenied) {
    String all = allKeys();
    return filters.isEmpty()
        ? isDenied.test(all)
        : filters.stream()
            .map(each ->
                each instanceof String text
                        && Subjects.isPattern(text)
                        && Subjects.covers(all, text)
                    ? text
                    : all)
            .anyMatch(isDenied);
  }

  private static List<?> selected(Map<?, ?> body, String... fields) {
    return Stream.of(fields)
        .flatMap(field -> Stream.<Object>ofNullable(body.get(field)))
        .filter(value -> !"".equals(value))
        .<Object>flatMap(value -> value instanceof List<?> all ? all.stream() : Stream.of(value))
        .toList();
  }
}
