package io.holdfast.net.server.internal.connection;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A trie of subject patterns that finds the values matching a literal subject.
 *
 * <p>Thread-safe. Updates share a lock; lookups are lock-free. A lookup sees every update that
 * completed before it started, because nodes use a concurrent map and a volatile copy-on-write
 * list.
 */
final class SubjectIndex<T> {
  private static final String ANY_TOKEN = "*";
  private static final String ANY_REST = ">";

  private static final class Node<T> {
    final Map<String, Node<T>> children = new ConcurrentHashMap<>(4);
    volatile List<T> values = List.of();

    boolean isEmpty() {
      return values.isEmpty() && children.isEmpty();
    }
  }

  private final Object writeLock = new Object();
  private final Node<T> root = new Node<>();

  /**
   * Registers {@code value} under a valid pattern; the same value may be registered under several.
   */
  void add(String pattern, T value) {
    synchronized (writeLock) {
      Node<T> node = root;
      for (String token : tokens(pattern)) {
        node = node.children.computeIfAbsent(token, absent -> new Node<>());
      }
      var more = new ArrayList<>(node.values);
      more.add(value);
      node.values = List.copyOf(more);
    }
  }

  /** Removes one registration, if present. */
  void remove(String pattern, T value) {
    synchronized (writeLock) {
      remove(root, tokens(pattern), 0, value);
    }
  }

  private static <T> void remove(Node<T> node, String[] tokens, int depth, T value) {
    if (depth == tokens.length) {
      var fewer = new ArrayList<>(node.values);
      fewer.remove(value);
      node.values = List.copyOf(fewer);
      return;
    }
    Node<T> child = node.children.get(tokens[depth]);
    if (child != null) {
      remove(child, tokens, depth + 1, value);
      if (child.isEmpty()) {
        node.children.remove(tokens[depth]);
      }
    }
  }

  /** Calls {@code action} for each value whose pattern matches {@code subject}. */
  void forEachMatch(String subject, Consumer<? super T> action) {
    match(root, subject, 0, action);
  }

  private static <T> void match(
      Node<T> node, String subject, int from, Consumer<? super T> action) {
    if (node.children.isEmpty()) {
      return;
    }
    int dot = subject.indexOf('.', from);
    boolean last = dot < 0;
    String token = subject.substring(from, last ? subject.length() : dot);
    Node<T> rest = node.children.get(ANY_REST);
    if (rest != null && !token.isEmpty()) {
      rest.values.forEach(action);
    }
    // In a published subject, * and > are plain text and must not select the wildcard branch.
    if (!token.equals(ANY_TOKEN) && !token.equals(ANY_REST)) {
      descend(node.children.get(token), subject, dot, last, action);
    }
    if (!token.isEmpty()) {
      descend(node.children.get(ANY_TOKEN), subject, dot, last, action);
    }
  }

  private static <T> void descend(
      @Nullable Node<T> child, String subject, int dot, boolean last, Consumer<? super T> action) {
    if (child == null) {
      return;
    }
    if (last) {
      child.values.forEach(action);
    } else {
      match(child, subject, dot + 1, action);
    }
  }

  private static String[] tokens(String pattern) {
    return pattern.split("\\.", -1);
  }
}
