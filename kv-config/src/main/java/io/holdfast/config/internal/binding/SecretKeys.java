package io.holdfast.config.internal.binding;

import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes secrets by key name or content, as a safety net for values that were not marked
 * secret.
 */
public final class SecretKeys {
  /** What a message has in place of a secret. */
  public static final String HIDDEN = "(secret)";

  /** Matches the last segment of a key. */
  private static final Pattern SECRET =
      Pattern.compile(
          "password|passwd|passphrase|secret|token|credential|(api|private)[_-]?key"
              + "|(^|[_-])(pass|pwd)$");

  /** Matches groups, as in {@code secrets.stripe} and {@code db.password.replica}. */
  private static final Pattern GROUP =
      Pattern.compile("(password|passwd|secret|credential|api[_-]?key)s?\\.");

  /** A key is cryptographic unless the preceding word says that it identifies something. */
  private static final Pattern ENDING =
      Pattern.compile(
          "(authorization|(access|account|encryption|master|signing)key"
              + "|(?<!cache|routing|partition|sort|primary|foreign|public|idempotency|lookup|shard"
              + "|message|object|row|map|group|lock|unique|range|hot|shortcut|duplicate)[._-]key)$");

  /** Matches settings about secrets, such as {@code max-tokens} and {@code password.min-length}. */
  private static final Pattern DESCRIPTIVE =
      Pattern.compile(
          "(^|[._-])((max|min|num|total|input|output|prompt|completion)[._-]?tokens"
              + "|length|ttl|timeout|lifetime|expiry|expiration|validity|seconds|minutes|days"
              + "|enabled|required|count|limit|size|tokenizer|token[_-](uri|url|endpoint|type))$");

  private static final Pattern ENVIRONMENT =
      Pattern.compile("([._-](prod|production|staging|stage|dev|test|qa|live|\\d+))?]?$");

  private static final Pattern FIELD =
      Pattern.compile(
          "(?<![\\w.-])(?<!</)(?<!(?i:unexpected|unrecognized|illegal) (?=token))"
              + "([\\w.-]++)[\\\\\"'\\] \\t]*+[:=>]");

  /** A name that is itself a value, as in Spring's XML and a container's environment. */
  private static final Pattern PAIR =
      Pattern.compile(
          "(?i)(?<![\\w.-])(?:name|key)[\"']?+\\s*+[:=]\\s*+[\"']?+([\\w.-]++)[\"']?+[\\s,]++"
              + "[\"']?+value[\"']?+\\s*+[:=]");

  /** A command's option whose value is the next word, or the next element in JSON or YAML. */
  private static final Pattern OPTION =
      Pattern.compile(
          "(?<![\\w-])--([\\w-]++)(?:[ \\t]++(?=[^\\s-])"
              + "|[\"']\\s*+,\\s*+(?=[\"'][^-])|[\"']?+\\R\\s*+-[ \\t]++(?=[\"']?+[^\\s-]))");

  /** In each, the group is a name, and the value follows the match. */
  private static final List<Pattern> NAMES = List.of(FIELD, PAIR, OPTION);

  /** A field's value: quoted, a structure, an element's text, or one word after its scheme. */
  private static final Pattern VALUE =
      Pattern.compile(
          "[>\\s]*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)|'([^']*+)|([\\[{|\\\\].*+)|(?<=>)([^<]++)"
              + "|(?:(?i:bearer|basic|digest|token) )?(\\S++))",
          Pattern.DOTALL);

  /** Secrets with a recognizable form. The group that matches is the secret part. */
  private static final Pattern CREDENTIALS =
      Pattern.compile(
          "://[^/@\\s:]{0,256}+:(?!\\d+/)(\\S{1,256})@|://([^/@\\s]{1,4096}+)@"
              + "|jdbc:oracle:\\w{1,8}:[^/@\\s]{1,128}+/(\\S{1,256})@"
              + "|\\bBearer (?![a-z]{1,15}\\b)([\\w.~+/=-]++)"
              + "|(?<![\\w-])(eyJ[\\w-]{8,}+\\.[\\w.-]++"
              + "|(?:[sr]k_live_|gh[pousr]_|xox[abp]-)[\\w-]{8,}+)"
              + "|PRIVATE KEY-----(.*?)(?:-----END[A-Z ]*-----|\\z)",
          Pattern.DOTALL);

  private SecretKeys() {}

  /**
   * Returns whether a key names a secret. Some words count only in the last segment, so {@code
   * tokens.issuer} does not.
   */
  public static boolean isSecret(String key) {
    String words = key.replaceAll("([a-z0-9])([A-Z])", "$1_$2").toLowerCase(Locale.ROOT);
    if (DESCRIPTIVE.matcher(words).find()) {
      return false;
    }
    String general = ENVIRONMENT.matcher(words).replaceFirst("");
    return SECRET.matcher(general.substring(general.lastIndexOf('.') + 1)).find()
        || GROUP.matcher(words).find()
        || ENDING.matcher(general).find();
  }

  /** Tests a value for a private key, a URL with credentials or a field with a secret's name. */
  public static boolean containsSecret(String text) {
    return CREDENTIALS.matcher(text).find()
        || NAMES.stream()
            .flatMap(names -> names.matcher(text).results())
            .map(field -> field.group(1))
            .distinct()
            .anyMatch(SecretKeys::isSecret);
  }

  /** Also replaces known secrets, including nested and overlapping occurrences. */
  public static String mask(String message, Iterable<String> secrets) {
    var hidden = new BitSet();
    for (String secret : secrets) {
      int at = secret.isBlank() ? -1 : message.indexOf(secret);
      for (; at >= 0; at = message.indexOf(secret, at + 1)) {
        hidden.set(at, at + secret.length());
      }
    }
    return mask(replace(message, hidden));
  }

  /** Replaces the secrets in a message and keeps the rest. */
  public static String mask(String message) {
    var hidden = new BitSet();
    for (Matcher found = CREDENTIALS.matcher(message); found.find(); ) {
      hideGroups(found, hidden);
    }
    NAMES.forEach(names -> hideValues(names.matcher(message), message, hidden));
    return replace(message, hidden);
  }

  private static void hideValues(Matcher field, String message, BitSet hidden) {
    Matcher value = VALUE.matcher(message).useTransparentBounds(true);
    for (int at = 0; field.find(at); ) {
      at = field.end();
      if (isSecret(field.group(1)) && value.region(at, message.length()).lookingAt()) {
        hideGroups(value, hidden);
        at = value.end();
      }
    }
  }

  private static void hideGroups(Matcher found, BitSet hidden) {
    for (int group = 1; group <= found.groupCount(); group++) {
      if (found.start(group) >= 0) {
        hidden.set(found.start(group), found.end(group));
      }
    }
  }

  /** Replaces each run of hidden characters. */
  private static String replace(String text, BitSet hidden) {
    var shown = new StringBuilder();
    int end = 0;
    for (int at = hidden.nextSetBit(0); at >= 0; at = hidden.nextSetBit(end)) {
      shown.append(text, end, at).append(HIDDEN);
      end = hidden.nextClearBit(at);
    }
    return shown.append(text, end, text.length()).toString();
  }
}
