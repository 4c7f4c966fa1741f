package io.holdfast.kv;

import io.holdfast.kv.internal.text.Excerpt;
import io.holdfast.kv.internal.text.Wildcards;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Validates bucket names, keys and filters (NATS ADR-6 and ADR-8). */
public final class Names {
  /** The maximum length of a bucket name, in characters. */
  public static final int MAX_BUCKET_LENGTH = 250;

  /** The maximum length of a key, in UTF-8 bytes. */
  public static final int MAX_KEY_BYTES = 512;

  /** The maximum number of dot-separated tokens in a key. */
  public static final int MAX_KEY_TOKENS = 32;

  /** The most filters of a listing or watch: about as many keys as fit into one request. */
  public static final int MAX_FILTERS = 65_536;

  /** The most filters with a wildcard, each of which a scan compares with every key. */
  public static final int MAX_WILDCARD_FILTERS = 1_024;

  /** A description, for error messages, of the key characters that all clients support. */
  public static final String KEY_CHARACTERS =
      "a key is made of letters, digits, '-', '_', '/' and '=', in parts joined by '.'";

  private Names() {}

  /**
   * Validates a bucket name, which consists of letters, digits, {@code _} and {@code -}.
   *
   * @param name the name to check
   * @return the name
   * @throws InvalidArgumentException if the name is invalid
   */
  public static String checkBucket(String name) {
    if (name.isEmpty() || name.length() > MAX_BUCKET_LENGTH || !isBucketName(name)) {
      throw new InvalidArgumentException(
          "bucket name '%s' must be 1 to %s letters, digits, '_' or '-'"
              .formatted(Excerpt.of(name), MAX_BUCKET_LENGTH));
    }
    return name;
  }

  /**
   * Validates a key: nonempty dot-separated tokens without spaces, control characters or wildcards.
   * This is more permissive than the NATS ADR because official clients send other characters too.
   *
   * @param key the key to check
   * @return the key
   * @throws InvalidArgumentException if the key is invalid
   */
  public static String checkKey(String key) {
    return checkTokens(key, "key", false);
  }

  /**
   * Validates a key or pattern, in which {@code *} matches one token and a final {@code >} matches
   * one or more.
   *
   * @param filter the filter to check
   * @return the filter
   * @throws InvalidArgumentException if the filter is invalid
   */
  public static String checkFilter(String filter) {
    return checkTokens(filter, "key filter", true);
  }

  /**
   * Measures a string, without allocating if it is ASCII.
   *
   * @param text the string
   * @return its length in UTF-8 bytes
   */
  public static int utf8Length(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) >= 0x80) {
        return text.getBytes(StandardCharsets.UTF_8).length;
      }
    }
    return text.length();
  }

  private static String checkTokens(String text, String what, boolean wildcards) {
    if (text.isEmpty()) {
      throw new InvalidArgumentException("the " + what + " is empty: " + KEY_CHARACTERS);
    }
    // First, because the other errors quote the whole text.
    if (text.length() > MAX_KEY_BYTES) {
      throw tooLong(text, what);
    }
    if (text.charAt(0) == '.' || text.charAt(text.length() - 1) == '.') {
      throw new InvalidArgumentException(
          what + " '" + text + "' begins or ends with '.': " + KEY_CHARACTERS);
    }
    int tokens = 1;
    boolean ascii = true;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c > '>' && c < 0x7f) {
        continue; // Letters and most symbols need no checks.
      }
      if (c <= ' ' || c == 0x7f) {
        throw new InvalidArgumentException(
            "%s '%s' has a blank or control character at index %s: %s"
                .formatted(what, text, i, KEY_CHARACTERS));
      }
      if (c == '.') {
        tokens++;
        if (text.charAt(i + 1) == '.') {
          throw new InvalidArgumentException(
              what + " '" + text + "' has two dots at index " + i + ": " + KEY_CHARACTERS);
        }
      } else if (c == '*' || c == '>') {
        checkWildcard(text, what, i, wildcards);
      } else {
        ascii &= c < 0x80;
      }
    }
    if (!ascii && !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw new InvalidArgumentException(
          what + " contains an unpaired surrogate and cannot be encoded as UTF-8");
    }
    int bytes = ascii ? text.length() : text.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MAX_KEY_BYTES || tokens > MAX_KEY_TOKENS) {
      throw tooLong(text, what);
    }
    return text;
  }

  private static InvalidArgumentException tooLong(String text, String what) {
    long tokens = 1 + text.chars().filter(c -> c == '.').count();
    return new InvalidArgumentException(
        "%s of %s bytes and %s tokens is longer than %s bytes or %s tokens: '%s'"
            .formatted(
                what,
                utf8Length(text),
                tokens,
                MAX_KEY_BYTES,
                MAX_KEY_TOKENS,
                Excerpt.of(text, 40)));
  }

  /** Treats a character as a wildcard only if it is a whole token. */
  private static void checkWildcard(String text, String what, int at, boolean allowed) {
    boolean last = at == text.length() - 1;
    boolean wholeToken =
        (at == 0 || text.charAt(at - 1) == '.') && (last || text.charAt(at + 1) == '.');
    if (wholeToken && (!allowed || (text.charAt(at) == '>' && !last))) {
      throw new InvalidArgumentException(
          "%s '%s' has the wildcard '%s' where %s"
              .formatted(
                  what,
                  text,
                  text.charAt(at),
                  allowed
                      ? "only the last token may be '>'"
                      : "none is allowed: " + KEY_CHARACTERS));
    }
  }

  private static boolean isBucketName(String name) {
    for (int i = 0; i < name.length(); i++) {
      if (!isBucketChar(name.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isBucketChar(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '_'
        || c == '-';
  }

  /**
   * Validates the filters of a listing, and their number.
   *
   * @param filters keys or wildcard patterns; none means all keys
   * @return at least one filter
   */
  public static List<String> checkFilters(String... filters) {
    return filters.length == 0 ? List.of(">") : checkFilters(List.of(filters));
  }

  /**
   * Validates the filters of a listing or watch, and their number.
   *
   * @param filters keys or wildcard patterns
   * @return an immutable copy
   */
  public static List<String> checkFilters(List<String> filters) {
    checkCount(filters.size(), MAX_FILTERS, "key filters");
    filters.forEach(Names::checkFilter);
    if (filters.size() > MAX_WILDCARD_FILTERS) {
      long count =
          filters.stream().filter(each -> !Wildcards.literalPrefix(each).equals(each)).count();
      checkCount(count, MAX_WILDCARD_FILTERS, "key filters with a wildcard");
    }
    return List.copyOf(filters);
  }

  private static void checkCount(long count, int limit, String what) {
    if (count > limit) {
      throw new InvalidArgumentException(
          "a listing or watch has "
              + count
              + " "
              + what
              + ", and the limit is "
              + limit
              + ": use wider filters, or several requests");
    }
  }
}
