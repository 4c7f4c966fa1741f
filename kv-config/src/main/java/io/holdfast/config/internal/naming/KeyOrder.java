package io.holdfast.config.internal.naming;

import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.Operation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the order of a bucket's settings, and makes a change keep it; see {@link OrderHeader}. */
public final class KeyOrder {
  private static final Pattern SECTION = Pattern.compile("\\.?(\\[[^]]*]|[^.\\[]+)(?=[.\\[])");

  private KeyOrder() {}

  /** Returns the keys that have a position, in order. Some may have been deleted since. */
  public static List<String> of(Collection<Entry> entries) {
    return positioned(headers(entries));
  }

  /** Returns {@code keys} in order. Those without a position come last, as they are iterated. */
  public static List<String> apply(List<String> positioned, Set<String> keys) {
    return Stream.concat(positioned.stream().filter(keys::contains), keys.stream())
        .distinct()
        .toList();
  }

  /** Returns whether {@code order} has all {@code wanted} keys, in their order. */
  public static boolean agrees(List<String> order, List<String> wanted) {
    return order.stream().filter(new HashSet<>(wanted)::contains).toList().equals(wanted);
  }

  /**
   * Returns the operations of a change with their headers, and with the neighbours that have to be
   * rewritten. They are valid only while the bucket still has {@code entries}.
   *
   * @param wanted the keys whose order the change sets
   */
  public static List<Operation> keep(
      Collection<Entry> entries, Collection<Operation> change, List<String> wanted) {
    return keep(entries, change, wanted, Set.of());
  }

  /**
   * Like {@link #keep(Collection, Collection, List)}, but the keys {@code unplaced} lose their
   * positions. They must exist after the change.
   */
  public static List<Operation> keep(
      Collection<Entry> entries,
      Collection<Operation> change,
      List<String> wanted,
      Set<String> unplaced) {
    Map<String, String> headers = headers(entries);
    List<List<String>> sequences = OrderHeader.sequences(headers);
    var after = new TreeMap<String, Operation.Put>();
    entries.forEach(entry -> after.put(entry.key(), repeated(entry)));
    boolean adds = !after.keySet().containsAll(wanted);
    var operations = new TreeMap<String, Operation>();
    var deleted = new HashSet<String>();
    for (Operation operation : change) {
      operations.put(operation.key(), operation);
      if (operation instanceof Operation.Put put) {
        after.put(put.key(), put);
      } else {
        after.remove(operation.key());
        headers.remove(operation.key());
        deleted.add(operation.key());
      }
    }
    for (String key : unplaced) {
      operations.putIfAbsent(key, after.remove(key));
      headers.remove(key);
      deleted.add(key);
    }

    List<String> placed = wanted.stream().filter(after::containsKey).distinct().toList();
    List<String> affected = affected(sequences, placed, deleted);
    List<String> order = merge(affected.stream().filter(after::containsKey).toList(), placed, "");
    if (adds
        || !unplaced.isEmpty()
        || !agrees(apply(positioned(headers), after.keySet()), order)
        || splits(sequences, headers, after.keySet())) {
      for (int i = 0; i < order.size(); i++) {
        String header = OrderHeader.of(order, i);
        if (!header.equals(headers.put(order.get(i), header))) {
          operations.putIfAbsent(order.get(i), after.get(order.get(i)));
        }
      }
    }
    return operations.values().stream().map(each -> withHeader(each, headers)).toList();
  }

  /**
   * Returns whether the remaining headers no longer join a sequence. Its parts may still be in
   * order, but only until their first keys change.
   */
  private static boolean splits(
      List<List<String>> before, Map<String, String> headers, Set<String> keys) {
    var firstKeys = new HashMap<String, String>();
    OrderHeader.sequences(headers)
        .forEach(sequence -> sequence.forEach(key -> firstKeys.put(key, sequence.get(0))));
    return before.stream()
        .map(sequence -> sequence.stream().filter(keys::contains))
        .anyMatch(left -> left.map(key -> firstKeys.getOrDefault(key, key)).distinct().count() > 1);
  }

  private static Map<String, String> headers(Collection<Entry> entries) {
    var headers = new HashMap<String, String>();
    for (Entry entry : entries) {
      String header = OrderHeader.in(entry.headers());
      if (!header.isEmpty()) {
        headers.put(entry.key(), header);
      }
    }
    return headers;
  }

  /** Returns the keys that have a position, given the {@link OrderHeader} of each key. */
  public static List<String> positioned(Map<String, String> headers) {
    return OrderHeader.sequences(headers).stream().flatMap(List::stream).toList();
  }

  private static Operation.Put repeated(Entry entry) {
    return new Operation.Put(
        entry.key(),
        entry.value(),
        Headers.NONE,
        entry.ttl(),
        entry.owner().orElse(null),
        Operation.Rollup.NONE);
  }

  private static Operation withHeader(Operation operation, Map<String, String> headers) {
    String header = headers.get(operation.key());
    return header != null && operation instanceof Operation.Put put
        ? new Operation.Put(
            put.key(),
            put.value(),
            Headers.of(OrderHeader.NAME, header),
            put.ttl(),
            put.owner(),
            put.rollup())
        : operation;
  }

  /**
   * Leaves out the sequences of other sections, so that unrelated files do not rewrite each other.
   */
  private static List<String> affected(
      List<List<String>> sequences, List<String> placed, Set<String> deleted) {
    Set<String> sections = placed.stream().map(key -> section(key, "")).collect(Collectors.toSet());
    return sequences.stream()
        .filter(keys ->
            keys.stream()
                .anyMatch(key -> deleted.contains(key) || sections.contains(section(key, ""))))
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Returns the section below {@code prefix} that contains a key, or the prefix if there is none.
   */
  private static String section(String key, String prefix) {
    Matcher next = SECTION.matcher(key).region(prefix.length(), key.length());
    return next.lookingAt() ? key.substring(0, next.end()) : prefix;
  }

  /**
   * Merges the orders of the keys below {@code prefix}. It moves whole sections, so that a file
   * with one entry of a map cannot move that entry past the others.
   */
  private static List<String> merge(List<String> stored, List<String> wanted, String prefix) {
    if (agrees(stored, wanted)) {
      return stored;
    }
    if (new HashSet<>(wanted).containsAll(stored)) {
      return wanted;
    }
    Map<String, List<String>> storedParts = parts(stored, prefix);
    Map<String, List<String>> wantedParts = parts(wanted, prefix);
    var merged = new ArrayList<String>();
    for (String part : interleave(storedParts.keySet(), List.copyOf(wantedParts.keySet()))) {
      merged.addAll(
          merge(
              storedParts.getOrDefault(part, List.of()),
              wantedParts.getOrDefault(part, List.of()),
              part));
    }
    return merged;
  }

  /** Groups keys by their section below {@code prefix}. A key outside these is its own group. */
  private static Map<String, List<String>> parts(List<String> keys, String prefix) {
    var parts = new LinkedHashMap<String, List<String>>();
    for (String key : keys) {
      String section = section(key, prefix);
      parts
          .computeIfAbsent(section.equals(prefix) ? key : section, first -> new ArrayList<>())
          .add(key);
    }
    return parts;
  }

  /** Puts each wanted part before the next one of them that is stored, or else last. */
  private static Set<String> interleave(Set<String> stored, List<String> wanted) {
    var indexes = new HashMap<String, Integer>();
    wanted.forEach(part -> indexes.put(part, indexes.size()));
    var merged = new LinkedHashSet<String>();
    int next = 0;
    for (String part : stored) {
      for (int index = indexes.getOrDefault(part, -1); next < index; next++) {
        merged.add(wanted.get(next));
      }
      merged.add(part);
    }
    merged.addAll(wanted);
    return merged;
  }
}
