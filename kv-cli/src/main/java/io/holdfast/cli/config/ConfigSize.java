package io.holdfast.cli.config;

import java.nio.file.Path;
import java.util.Collection;

/**
 * Bounds a configuration as a whole, because includes and variables multiply a small file. Each use
 * of one counts in full. Not thread-safe.
 */
final class ConfigSize {
  private static final int MAX_FILES = 1000;
  private static final int MAX_VALUES = 500_000;
  private static final int MAX_CHARACTERS = 16 << 20;

  private final Collection<Path> opened;
  private int files;
  private int values;
  private long characters;

  /** Creates an empty count. {@code opened} collects the files that are read. */
  ConfigSize(Collection<Path> opened) {
    this.opened = opened;
  }

  /** Counts a file before it is read; {@code where} includes it. */
  void addFile(Path file, SourceLocation where) {
    if (++files > MAX_FILES) {
      throw where.error(
          "a configuration can read at most %s files, counting each include: combine them"
              .formatted(MAX_FILES));
    }
    opened.add(file);
  }

  void addText(String text, SourceLocation where) {
    characters += text.length();
    if (characters > MAX_CHARACTERS) {
      throw where.error(
          "a configuration can have at most %s MiB, with its includes and variables: shorten it"
              .formatted(MAX_CHARACTERS >> 20));
    }
  }

  void addValue(SourceLocation where) {
    if (++values > MAX_VALUES) {
      throw where.error(
          "a configuration can have at most %s values, with its includes and variables: shorten it"
              .formatted(MAX_VALUES));
    }
  }

  /** Counts the content of a variable that is used at {@code where}. */
  void addCopy(Node node, SourceLocation where) {
    if (node instanceof Node.Text text) {
      addText(text.text(), where);
    } else if (node instanceof Node.Items list) {
      addCopies(list.items(), where);
    } else if (node instanceof Node.Section section) {
      section.entries().keySet().forEach(key -> addText(key, where));
      addCopies(section.entries().values(), where);
    }
  }

  private void addCopies(Collection<Node> nodes, SourceLocation where) {
    for (Node node : nodes) {
      addValue(where);
      addCopy(node, where);
    }
  }
}
