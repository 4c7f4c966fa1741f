package io.holdfast.cli.settings;

import io.holdfast.kv.InvalidArgumentException;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Flattens YAML or JSON into dotted keys: {@code limits: {parallel: 8}} becomes {@code
 * limits.parallel}. Values keep their original text, so 1.10 stays 1.10. Single-use and not
 * thread-safe.
 */
final class TreeReader {
  /** Exceeds the depth of any valid key, and stops recursion through YAML aliases. */
  private static final int MAX_DEPTH = 32;

  private final String source;
  private final SortedMap<String, String> settings = new TreeMap<>();

  private TreeReader(String source) {
    this.source = source;
  }

  static SortedMap<String, String> read(String source, String text) {
    var reader = new TreeReader(source);
    try {
      new Compose(LoadSettings.builder().setLabel(source).build())
          .composeString(text)
          .ifPresent(root -> reader.root(root));
    } catch (MarkedYamlEngineException e) {
      throw reader.error(e.getProblemMark().orElse(null), String.valueOf(e.getProblem()));
    } catch (YamlEngineException e) {
      throw new InvalidArgumentException(source + ": " + e.getMessage(), e);
    }
    return reader.settings;
  }

  private void root(Node root) {
    if (!(root instanceof MappingNode sections)) {
      throw error(root, "the top level must be a mapping, as in 'limits:' or {\"limits\": …}");
    }
    section("", sections, 0);
  }

  private void section(String prefix, MappingNode section, int depth) {
    if (depth > MAX_DEPTH) {
      throw error(
          section, "sections are nested more than " + MAX_DEPTH + " deep, or contain themselves");
    }
    for (NodeTuple each : section.getValue()) {
      if (!(each.getKeyNode() instanceof ScalarNode name)) {
        throw error(each.getKeyNode(), "a key must be a scalar");
      }
      String key = prefix + name.getValue();
      if (each.getValueNode() instanceof MappingNode inner) {
        section(key + ".", inner, depth + 1);
      } else if (settings.put(key, value(key, each.getValueNode())) != null) {
        throw error(name, "'" + key + "' is defined twice: remove one of them");
      }
    }
  }

  private String value(String key, Node value) {
    if (value instanceof SequenceNode list) {
      return list.getValue().stream()
          .map(each -> element(key, each))
          .collect(Collectors.joining(", "));
    }
    return scalar(key, value);
  }

  private String element(String key, Node value) {
    String text = scalar(key, value);
    if (text.contains(",") || !text.equals(text.strip())) {
      throw error(
          value,
          "an element of '"
              + key
              + "' has a comma or surrounding whitespace, which lists do not support");
    }
    return text;
  }

  private String scalar(String key, Node value) {
    if (!(value instanceof ScalarNode text)) {
      throw error(value, "list '" + key + "' may contain only scalar values");
    }
    if (text.getTag().equals(Tag.NULL)) {
      throw error(
          value, "'" + key + "' has no value: use \"\" for an empty string, or remove the key");
    }
    return text.getValue();
  }

  private InvalidArgumentException error(Node where, String what) {
    return error(where.getStartMark().orElse(null), what);
  }

  private InvalidArgumentException error(@Nullable Mark where, String what) {
    return new InvalidArgumentException(
        source + (where == null ? "" : ":" + (where.getLine() + 1)) + ": " + what);
  }
}
