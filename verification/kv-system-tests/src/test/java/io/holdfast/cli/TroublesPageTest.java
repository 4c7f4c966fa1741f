package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * What {@code docs/contributing/troubles.md} names is there: tests, and the reports that its links
 * lead to.
 */
class TroublesPageTest {
  private static final Path ROOT = Path.of("../..");

  /** What went wrong, with its links, and the tests: classes, each before its methods. */
  private static final Pattern ROW = Pattern.compile("\\| (.*#\\d+.*) \\| (.*) \\|");

  private static final Pattern NAME = Pattern.compile("`(\\w+)`");
  private static final Pattern LINK =
      Pattern.compile("#(\\d+)]\\(https://github\\.com/[\\w.-]+/[\\w.-]+/(issues|pull)/(\\d+)\\)");

  private final List<String> lines =
      Files.readAllLines(ROOT.resolve("docs/contributing/troubles.md"));

  TroublesPageTest() throws IOException {}

  @Test
  void shouldReferenceOnlyTestsThatExist() throws IOException {
    var tests = tests();
    int rows = 0;
    for (String line : lines) {
      var row = ROW.matcher(line);
      if (row.matches()) {
        rows++;
        check(row.group(2), tests);
      }
    }
    assertTrue(rows > 50, "the tables were not understood: " + rows + " rows");
  }

  private static void check(String cell, Map<String, String> tests) {
    String source = "";
    for (String name : NAME.matcher(cell).results().map(found -> found.group(1)).toList()) {
      if (Character.isUpperCase(name.charAt(0))) {
        source = tests.getOrDefault(name, "");
        assertTrue(source.contains("@Test") || source.contains("@ParameterizedTest"), name);
      } else {
        assertTrue(source.contains("void " + name + "("), () -> name + " is not in " + cell);
      }
    }
    assertTrue(!source.isEmpty(), () -> "no test is named: " + cell);
  }

  /** The sources of all tests by the names of their classes, which two modules may share. */
  private static Map<String, String> tests() throws IOException {
    var tests = new HashMap<String, String>();
    for (Path file : SourceTree.files(ROOT)) {
      if (file.toString().contains("/src/test/java/") && file.toString().endsWith(".java")) {
        String name = file.toFile().getName().replace(".java", "");
        tests.merge(name, Files.readString(file), String::concat);
      }
    }
    return tests;
  }

  @Test
  void shouldMatchEachIssueLinkToItsLabel() {
    for (String line : lines) {
      var links = LINK.matcher(line).results().toList();
      assertEquals(line.split("#\\d+]", -1).length - 1, links.size(), line);
      links.forEach(link -> assertEquals(link.group(1), link.group(3), line));
    }
  }
}
