package io.holdfast.config.internal.naming;

import io.holdfast.kv.Headers;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;

/**
 * Stores the order of settings in a header of their entries, which other readers ignore.
 *
 * <p>Each entry names the two keys before it and the two after it. An insertion therefore rewrites
 * few entries, and the order survives if a client that drops headers overwrites or deletes up to
 * three consecutive keys.
 *
 * <p>The value is the version, {@code 1}, and then those keys in order, separated by blanks. The
 * entry's own key is {@code =}. Another key is the number of leading characters that it shares with
 * that one, a colon, and the URL-encoded rest: {@code mail.host} before {@code mail.port} has
 * {@code 1 = 5:port}.
 */
public final class OrderHeader {
  static final String NAME = "Settings-Order";

  private static final String VERSION = "1";
  private static final String OWN = "=";
  private static final int NEIGHBOURS = 2;

  private OrderHeader() {}

  /** Returns the header's value for the key at {@code index}. */
  static String of(List<String> order, int index) {
    String key = order.get(index);
    var value = new StringJoiner(" ").add(VERSION);
    int end = Math.min(order.size(), index + NEIGHBOURS + 1);
    for (String each : order.subList(Math.max(0, index - NEIGHBOURS), end)) {
      int shared = Arrays.mismatch(key.toCharArray(), each.toCharArray());
      if (shared > 0 && Character.isHighSurrogate(key.charAt(shared - 1))) {
        shared--;
      }
      value.add(
          shared < 0
              ? OWN
              : shared + ":" + URLEncoder.encode(each.substring(shared), StandardCharsets.UTF_8));
    }
    return value.toString();
  }

  /** Returns the header's value, or an empty string. */
  public static String in(Headers headers) {
    return headers.isEmpty() ? "" : headers.first(NAME).orElse("");
  }

  /** Returns the keys that a value names, or none if it is malformed or of another version. */
  private static List<String> keys(String key, String value) {
    String[] words = value.split(" ", 2 * NEIGHBOURS + 3);
    if (!words[0].equals(VERSION)) {
      return List.of();
    }
    var keys = new ArrayList<String>();
    try {
      for (String word : List.of(words).subList(1, words.length)) {
        int colon = word.indexOf(':');
        keys.add(
            word.equals(OWN)
                ? key
                : key.substring(0, Integer.parseInt(word.substring(0, colon)))
                    + URLDecoder.decode(word.substring(colon + 1), StandardCharsets.UTF_8));
      }
      return List.copyOf(keys);
    } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
      return List.of();
    }
  }

  /**
   * Joins the headers of all keys to sequences, which are sorted by their first key. They include
   * deleted keys that a header still names.
   */
  static List<List<String>> sequences(Map<String, String> values) {
    var next = new HashMap<String, String>();
    var followers = new HashSet<String>();
    var named = new TreeSet<String>();
    for (String key : new TreeSet<>(values.keySet())) {
      List<String> keys = keys(key, values.getOrDefault(key, ""));
      named.addAll(keys);
      for (int i = 1; i < keys.size(); i++) {
        if (!next.containsKey(keys.get(i - 1)) && followers.add(keys.get(i))) {
          next.put(keys.get(i - 1), keys.get(i));
        }
      }
    }
    var sequences = new ArrayList<List<String>>();
    Set<String> visited = new HashSet<>();
    // A follower comes first only in a cycle, which copied headers can form.
    for (String first : named.stream().sorted(Comparator.comparing(followers::contains)).toList()) {
      var sequence = new ArrayList<String>();
      for (String key = first; key != null && visited.add(key); key = next.get(key)) {
        sequence.add(key);
      }
      if (!sequence.isEmpty()) {
        sequences.add(sequence);
      }
    }
    return sequences;
  }
}
