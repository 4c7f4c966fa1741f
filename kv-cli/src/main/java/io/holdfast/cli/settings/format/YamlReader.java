package io.holdfast.cli.settings.format;

import io.holdfast.config.internal.binding.SecretKeys;
import io.holdfast.kv.internal.TextDecoder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Flattens YAML into dotted keys. Values keep their original text, so 1.10 stays 1.10. */
final class YamlReader {
  private static final Set<String> NULLS = Set.of("~", "null", "Null", "NULL");
  private static final int MAX_LENGTH = 3 << 20;
  private static final int MAX_MERGED_KEYS = 200_000;

  /** The octal, binary, grouped and base-60 integers of YAML 1.1. */
  private static final Pattern RETYPED =
      Pattern.compile("[-+]?(0+[1-7][0-7]+|0b[01_]+|\\d+_[\\d_]*|[1-9]\\d*(:[0-5]?\\d){1,9})");

  /** Looks like the end of a key, but is ordinary text to YAML. */
  private static final Pattern NO_BREAK = Pattern.compile(":[\u00A0\u2007\u202F]");

  private final SettingsCollector settings;
  private final Set<String> lists = new HashSet<>();

  /** The first lines of the unquoted keys and values that contain {@link #NO_BREAK}. */
  private final SortedSet<Integer> suspects = new TreeSet<>();

  private long mergedKeys;

  YamlReader(SettingsCollector settings) {
    this.settings = settings;
  }

  void read(String text) {
    // The collector bounds the expansion; the default of 50 aliases is too few for real files.
    var options =
        LoadSettings.builder()
            .setMaxAliasesForCollections(Integer.MAX_VALUE)
            .setBufferSize(1 << 16)
            .build();
    if (text.length() > MAX_LENGTH) {
      throw settings.error(1, "a YAML file can have at most 3 MiB: split it");
    }
    try {
      scan(new Parse(options).parseString(text));
      new Compose(options).composeAllFromString(text).forEach(this::document);
      warnOfNoBreakSpaces(text);
    } catch (MarkedYamlEngineException e) {
      int pasted = text.indexOf(":\u00A0");
      if (pasted >= 0) {
        throw settings.error(
            TextDecoder.lineAt(text, pasted), "a no-break space follows ':': use a plain space");
      }
      throw settings.error(
          line(e.getProblemMark()),
          // An unquoted password that begins with '*' is read as an alias.
          e.getProblem().replaceFirst("(?s)(undefined alias).*", "$1")
              + "; check the indentation, and quote values with special characters");
    } catch (ReaderException e) {
      int at = Math.max(0, text.indexOf(e.getCodePoint()));
      throw settings.error(
          TextDecoder.lineAt(text, at),
          "YAML does not allow the character U+%04X: remove it".formatted(e.getCodePoint()));
    } catch (YamlEngineException e) {
      throw settings.error(1, String.valueOf(e.getMessage()));
    }
  }

  /** Runs before the tree is built, which takes stack for each level and heap for each node. */
  private void scan(Iterable<Event> events) {
    int depth = 0;
    int count = 0;
    for (Event event : events) {
      if (event instanceof CollectionStartEvent) {
        depth++;
      } else if (event instanceof CollectionEndEvent) {
        depth--;
      } else if (event instanceof ScalarEvent scalar
          && scalar.isPlain()
          && NO_BREAK.matcher(scalar.getValue()).find()) {
        suspects.add(line(event.getStartMark()));
      }
      settings.checkSize(depth, ++count, line(event.getStartMark()));
    }
  }

  private void warnOfNoBreakSpaces(String text) {
    if (suspects.isEmpty()) {
      return;
    }
    // A value can span several lines.
    int first = suspects.first();
    long further = text.lines().skip(first - 1).takeWhile(NO_BREAK.asPredicate().negate()).count();
    int others = suspects.size() - 1;
    settings.warn(
        first + (int) further,
        "a no-break space follows ':'%s, so it is read as text and ends no key: use a plain space, or quote the text"
            .formatted(
                others == 0
                    ? ""
                    : " (and in " + others + (others == 1 ? " more place)" : " more places)")));
  }

  private void document(Node root) {
    if (root instanceof ScalarNode scalar && scalar.getValue().isEmpty()) {
      return;
    }
    if (!(root instanceof MappingNode)) {
      throw settings.error(line(root), "the top level must be a mapping, as in 'limits:'");
    }
    flatten("", root, line(root), 0);
    settings.endDocument();
    lists.clear();
  }

  private void flatten(String key, Node node, int line, int depth) {
    settings.checkPath(key, line);
    Tag tag = node.getTag();
    if (tag.equals(Tag.BINARY) || (tag.getValue().startsWith("!") && !tag.equals(Tag.ENV_TAG))) {
      throw settings.error(
          line,
          // An unquoted password that begins with '!' is read as a tag.
          "'%s' has %s: write the value itself, in quotes"
              .formatted(key, SecretKeys.isSecret(key) ? "a tag" : "the tag " + tag.getValue()));
    }
    if (node instanceof MappingNode mapping) {
      // An unquoted password in braces is read as a key without a value.
      if (isBracedWord(mapping) && SecretKeys.isSecret(key)) {
        throw settings.error(line, "'" + key + "' has a value in braces: write it in quotes");
      }
      entries(key, mapping, depth)
          .forEach((name, occurrences) -> {
            for (NodeTuple entry : occurrences) {
              flatten(child(key, name), entry.getValueNode(), line(entry.getKeyNode()), depth + 1);
            }
          });
    } else if (node instanceof SequenceNode sequence) {
      settings.visit(depth, line);
      if (!lists.add(key)) {
        throw settings.error(line, "'" + key + "' is defined twice: remove one of them");
      }
      List<Node> elements = sequence.getValue();
      if (elements.isEmpty()) {
        settings.add(key, "", line);
      }
      for (int i = 0; i < elements.size(); i++) {
        flatten(key + "[" + i + "]", elements.get(i), line(elements.get(i)), depth + 1);
      }
    } else if (node instanceof ScalarNode scalar) {
      String value = scalar.getValue();
      settings.add(key, scalar.isPlain() && NULLS.contains(value) ? "" : value, line);
      if (scalar.isPlain() && RETYPED.matcher(value).matches()) {
        settings.markRetyped();
      }
    }
  }

  /** Returns whether a key is followed by neither a colon nor a value. */
  private static boolean isBracedWord(MappingNode mapping) {
    return mapping.getValue().stream()
        .anyMatch(entry -> end(entry.getKeyNode()) == end(entry.getValueNode()));
  }

  private static int end(Node node) {
    return node.getEndMark().map(Mark::getIndex).orElseThrow();
  }

  /**
   * Resolves merge keys. A mapping's own entries win, then those of the first merged mapping. As in
   * Spring, a key's position is that of its first occurrence.
   */
  private Map<String, List<NodeTuple>> entries(String key, MappingNode mapping, int depth) {
    settings.visit(depth, line(mapping));
    var entries = new LinkedHashMap<String, List<NodeTuple>>();
    var own = new HashSet<String>();
    for (NodeTuple entry : mapping.getValue()) {
      if (!(entry.getKeyNode() instanceof ScalarNode name)) {
        throw settings.error(
            line(entry.getKeyNode()), "a key must be a scalar: quote a value that starts with {{");
      }
      if (name.isPlain() && name.getValue().equals("<<")) {
        Node value = entry.getValueNode();
        countMerged(1, value);
        for (Node node : value instanceof SequenceNode list ? list.getValue() : List.of(value)) {
          if (!(node instanceof MappingNode other)) {
            throw settings.error(line(node), "only mappings can be merged, as in '<<: *defaults'");
          }
          countMerged(other.getValue().size(), value);
          entries(key, other, depth + 1).forEach(entries::putIfAbsent);
        }
      } else {
        if (own.add(settings.checkPath(name.getValue(), line(name)))) {
          entries.put(name.getValue(), new ArrayList<>());
        }
        // A section may be repeated; the collector refuses conflicting values.
        Objects.requireNonNull(entries.get(name.getValue())).add(entry);
      }
    }
    return entries;
  }

  /** A merged key costs time even if another overrides it. */
  private void countMerged(int keys, Node merge) {
    mergedKeys += keys;
    if (mergedKeys > MAX_MERGED_KEYS) {
      throw settings.tooLarge(line(merge), MAX_MERGED_KEYS + " merged keys");
    }
  }

  private static String child(String key, String name) {
    return key.isEmpty() ? name : key + "." + name;
  }

  private static int line(Node node) {
    return line(node.getStartMark());
  }

  private static int line(Optional<Mark> mark) {
    return mark.map(Mark::getLine).orElse(0) + 1;
  }
}
