package io.holdfast.cli.settings.format;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import java.util.ArrayList;
import java.util.List;

/** Collects the documents of a file in any format, and bounds their size. Not thread-safe. */
final class SettingsCollector {
  /** Bounds the expansion of YAML aliases too. */
  private static final int MAX_NODES = 200_000;

  private final String source;
  private final List<List<Assignment>> documents = new ArrayList<>();
  private final List<Assignment> retyped = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private List<Assignment> current = new ArrayList<>();
  private int nodes;
  private long characters;

  SettingsCollector(String source) {
    this.source = source;
  }

  void add(String name, String value, int line) {
    characters += name.length() + value.length();
    if (characters > SettingsText.MAX_BYTES || ++nodes > MAX_NODES) {
      throw tooLarge(line);
    }
    current.add(new Assignment(name, value, source, line));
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
      throw tooLarge(line);
    }
  }

  private InvalidArgumentException tooLarge(int line) {
    return error(line, "the file expands to more than one import can hold: split it");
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
    return new InvalidArgumentException(source + ":" + line + ": " + what);
  }
}
