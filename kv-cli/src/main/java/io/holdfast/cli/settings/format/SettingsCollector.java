package io.holdfast.cli.settings.format;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.kv.internal.text.Excerpt;
import java.util.ArrayList;
import java.util.List;

/** Collects the documents of a file in any format, and bounds their size. Not thread-safe. */
final class SettingsCollector {
  /** The size of the largest write that a server can accept. */
  static final int MAX_BYTES = 16 << 20;

  /** Bounds the expansion of YAML aliases too. */
  private static final int MAX_NODES = 200_000;

  /** Far more than one import can change, because a file may repeat what is stored. */
  private static final int MAX_VALUES = 50_000;

  private static final int MAX_DOCUMENTS = 1000;

  /** A stored key can be shorter than its path in the file, as {@code a.0} is for {@code a[0]}. */
  private static final int MAX_PATH_LENGTH = 1024;

  private final String source;
  private final List<List<Assignment>> documents = new ArrayList<>();
  private final List<Assignment> retyped = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private List<Assignment> current = new ArrayList<>();
  private int nodes;
  private int values;
  private long characters;

  SettingsCollector(String source) {
    this.source = source;
  }

  void add(String name, String value, int line) {
    checkPath(name, line);
    characters += name.length() + value.length();
    if (characters > MAX_BYTES) {
      throw tooLarge(line, (MAX_BYTES >> 20) + " MiB of keys and values");
    }
    if (++values > MAX_VALUES) {
      throw tooLarge(line, MAX_VALUES + " values");
    }
    if (documents.size() == MAX_DOCUMENTS) {
      throw tooLarge(line, MAX_DOCUMENTS + " documents");
    }
    current.add(new Assignment(name, value, source, line));
  }

  /** Returns a key or the start of one, unless it is too long. Call before extending it. */
  String checkPath(String path, int line) {
    if (path.length() > MAX_PATH_LENGTH) {
      throw error(
          line,
          "a key has %s characters, but can have at most %s bytes: shorten it"
              .formatted(path.length(), Names.MAX_KEY_BYTES));
    }
    return path;
  }

  /** Counts a section or list, and stops a tree that is too deep or too large. */
  void visit(int depth, int line) {
    checkSize(depth, ++nodes, line);
  }

  void checkSize(int depth, int count, int line) {
    if (depth > Names.MAX_KEY_TOKENS) {
      throw error(
          line,
          "sections are nested more than " + Names.MAX_KEY_TOKENS + " deep, or contain themselves");
    }
    if (count > MAX_NODES) {
      throw tooLarge(line, MAX_NODES + " elements");
    }
  }

  InvalidArgumentException tooLarge(int line, String limit) {
    return error(line, "the file expands to more than " + limit + ": split it");
  }

  /** Marks the last value as one that Spring would read as a different number. */
  void markRetyped() {
    retyped.add(current.get(current.size() - 1));
  }

  List<Assignment> retyped() {
    return retyped;
  }

  void endDocument() {
    if (!current.isEmpty()) {
      documents.add(current);
      current = new ArrayList<>();
    }
  }

  /** Continues the previous document if nothing was added since it ended. */
  void resumeDocument() {
    if (current.isEmpty() && !documents.isEmpty()) {
      current = documents.remove(documents.size() - 1);
    }
  }

  List<List<Assignment>> documents() {
    endDocument();
    return documents;
  }

  void warn(int line, String what) {
    warnings.add(source + ":" + line + ": " + what);
  }

  List<String> warnings() {
    return warnings;
  }

  InvalidArgumentException error(int line, String what) {
    return new InvalidArgumentException(source + ":" + line + ": " + Excerpt.ofMessage(what));
  }
}
