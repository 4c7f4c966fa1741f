package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Every guarantee in {@code docs/reference/guarantees.md} has tests, which {@code
 * docs/contributing/guarantee-tests.md} lists exactly. The sources cite no other guarantee.
 */
class GuaranteesTest {
  private static final Pattern ROW = Pattern.compile("\\| (G\\d+) \\|(.*?)\\|(.*?)\\|");
  private static final Pattern NAME = Pattern.compile("`(\\w+)`");
  private static final Pattern TAG = Pattern.compile("@Tag\\(\"(G\\d+)\"\\)");
  private static final Pattern CITED = Pattern.compile("\\b(G\\d+)\\b");
  private static final int MAX_DEPTH = 20;

  private final Path root = root();

  @Test
  void shouldListExactlyTheTaggedTestsForEachGuarantee() throws IOException {
    var promised = promised();
    var tagged = found(TAG, "test", "main");
    assertTrue(promised.size() > 20, "the table was not understood: " + promised.keySet());
    assertEquals(promised.keySet(), tagged.keySet(), "guarantees in the table, and in tags");
    for (Map.Entry<String, SortedSet<String>> each : promised.entrySet()) {
      assertEquals(
          each.getValue(), tagged.get(each.getKey()), each.getKey() + ": in the table, and tagged");
    }
  }

  @Test
  void shouldFillInTheDefectColumnForEveryGuarantee() throws IOException {
    for (var line : table()) {
      var row = ROW.matcher(line);
      if (row.find()) {
        assertTrue(!row.group(3).isBlank(), "no defect, and not 'not yet', for " + row.group(1));
      }
    }
  }

  @Test
  void shouldListEveryGuaranteeCitedInTheSources() throws IOException {
    var cited = found(CITED, "main");
    assertTrue(cited.size() > 20, "the sources were not understood: " + cited.keySet());
    cited.keySet().removeAll(promised().keySet());
    assertEquals(Map.of(), cited, "cited in these sources, and not in the table");
  }

  @Test
  void shouldStateEveryTestedGuaranteeInTheManual() throws IOException {
    var stated =
        Pattern.compile("(?m)^- \\*\\*.+\\*\\* \\((G\\d+)\\)\\. ")
            .matcher(Files.readString(root.resolve("docs/reference/guarantees.md")))
            .results()
            .map(found -> found.group(1))
            .sorted()
            .toList();

    assertEquals(promised().keySet().stream().toList(), stated);
  }

  private Iterable<String> table() throws IOException {
    return Files.readAllLines(root.resolve("docs/contributing/guarantee-tests.md"));
  }

  private SortedMap<String, SortedSet<String>> promised() throws IOException {
    var promised = new TreeMap<String, SortedSet<String>>();
    for (var line : table()) {
      var row = ROW.matcher(line);
      if (row.find()) {
        var names = NAME.matcher(row.group(2));
        while (names.find()) {
          promised.computeIfAbsent(row.group(1), any -> new TreeSet<>()).add(names.group(1));
        }
      }
    }
    return promised;
  }

  /** The guarantees that {@code how} finds in {@code folders} of all modules, with the classes. */
  private SortedMap<String, SortedSet<String>> found(Pattern how, String... folders)
      throws IOException {
    var found = new TreeMap<String, SortedSet<String>>();
    for (String group : List.of(".", "integrations", "verification")) {
      try (var modules = Files.list(root.resolve(group))) {
        for (var module : modules.filter(each -> Files.exists(each.resolve("pom.xml"))).toList()) {
          for (String folder : folders) {
            collect(how, module.resolve("src").resolve(folder), found);
          }
        }
      }
    }
    return found;
  }

  private static void collect(Pattern how, Path sources, SortedMap<String, SortedSet<String>> into)
      throws IOException {
    if (!Files.isDirectory(sources)) {
      return;
    }
    try (var files = Files.walk(sources, MAX_DEPTH)) {
      for (var file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        var numbers = how.matcher(Files.readString(file));
        while (numbers.find()) {
          String name = file.toFile().getName().replace(".java", "");
          into.computeIfAbsent(numbers.group(1), any -> new TreeSet<>()).add(name);
        }
      }
    }
  }

  private static Path root() {
    Path at = Path.of("").toAbsolutePath();
    while (!Files.exists(at.resolve("docs/reference/guarantees.md"))) {
      Path above = at.getParent();
      if (above == null) {
        throw new AssertionError(
            "no docs/reference/guarantees.md above " + Path.of("").toAbsolutePath());
      }
      at = above;
    }
    return at;
  }
}
