package io.holdfast.cli.config;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A parsed value in a configuration file. Immutable. {@code toString} hides values, which may be
 * secrets.
 */
sealed interface Node {
  /** Returns where the value starts. */
  SourceLocation place();

  /** A scalar, whose type is decided when it is read. */
  record Text(SourceLocation place, String text) implements Node {
    @Override
    public String toString() {
      return "Text[" + place + "]";
    }
  }

  /** A list in square brackets. */
  record Items(SourceLocation place, List<Node> items) implements Node {

    public Items {
      items = List.copyOf(items);
    }
  }

  /**
   * A section in braces, or the whole file. Entries keep their file order. {@code variables} are
   * the keys that other values refer to.
   */
  record Section(SourceLocation place, Map<String, Node> entries, Set<String> variables)
      implements Node {}

  /** Describes the kind of value, for error messages. */
  default String kind() {
    return this instanceof Section
        ? "a section in braces"
        : this instanceof Items ? "a list" : "a value";
  }
}
