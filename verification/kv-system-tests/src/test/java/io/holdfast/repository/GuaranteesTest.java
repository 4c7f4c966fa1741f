package io.holdfast.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the guarantees in the manual with the tags of the tests. */
class GuaranteesTest {
  private static final Path ROOT = Path.of("../..");
  private static final Pattern STATED = Pattern.compile("(?m)^- \\*\\*.+\\*\\* \\((G\\d+)\\)\\. ");
  private static final Pattern TAG = Pattern.compile("@Tag\\(\"(G\\d+)\"\\)");
  private static final Pattern CITED = Pattern.compile("\\b(G\\d+)\\b");
  private static final Pattern ANNOTATIONS = Pattern.compile("(?m)(?:^ *@.*\\n)+");
  private static final Pattern SLOW = Pattern.compile("(?m)^( *)@Tag\\(\"(?:extended|soak)\"\\)");
  private static final Pattern SOAK = Pattern.compile("(?m)^( *)@Tag\\(\"soak\"\\)");

  private final Set<String> stated =
      find(STATED, Stream.of(Files.readString(ROOT.resolve("docs/reference/guarantees.md"))));

  GuaranteesTest() throws IOException {}

  @Test
  void shouldTagATestForExactlyTheStatedGuarantees() throws IOException {
    assertTrue(stated.size() > 20, "the manual was not understood: " + stated);
    assertEquals(stated, find(TAG, sources("/src/").stream()));
  }

  @Test
  void shouldTestEachGuaranteeInTheDefaultTier() throws IOException {
    // These two need a damaged or paused cluster, which takes too long.
    assertEquals(Set.of("G14", "G34"), untestedWithout(SLOW));
  }

  @Test
  void shouldTestEachGuaranteeOutsideTheLongRun() throws IOException {
    assertEquals(Set.of(), untestedWithout(SOAK));
  }

  private Set<String> untestedWithout(Pattern tier) throws IOException {
    var tagged =
        sources("/src/").stream()
            .filter(source -> find(tier, Stream.of(source)).stream().noneMatch(String::isEmpty))
            .flatMap(source -> ANNOTATIONS.matcher(source).results().map(MatchResult::group))
            .filter(annotations -> !tier.matcher(annotations).find());

    var untested = new TreeSet<>(stated);
    untested.removeAll(find(TAG, tagged));
    return untested;
  }

  @Test
  void shouldStateEveryGuaranteeCitedInTheSources() throws IOException {
    var cited = find(CITED, sources("/src/main/").stream());
    assertTrue(cited.size() > 20, "the sources were not understood: " + cited);

    cited.removeAll(stated);

    assertEquals(Set.of(), cited);
  }

  private static Set<String> find(Pattern pattern, Stream<String> texts) {
    var found = new TreeSet<String>();
    texts.flatMap(text -> pattern.matcher(text).results()).forEach(hit -> found.add(hit.group(1)));
    return found;
  }

  private static List<String> sources(String folder) throws IOException {
    var sources = new ArrayList<String>();
    for (Path file : SourceTree.files(ROOT)) {
      if (file.toString().contains(folder) && file.toString().endsWith(".java")) {
        sources.add(Files.readString(file));
      }
    }
    return sources;
  }
}
