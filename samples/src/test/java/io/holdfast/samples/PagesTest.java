package io.holdfast.samples;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the code and the links in the manual. */
@Tag("extended")
class PagesTest {
  private static final Path SOURCES = Path.of("src", "main", "java", "io", "holdfast", "samples");

  @Test
  void shouldListEverySampleOnTheSamplesPage() throws Exception {
    String page = Files.readString(Pages.ROOT.resolve("docs/guide/samples.md"));
    try (var sources = Files.list(SOURCES)) {
      var missing =
          sources
              .map(Path::toString)
              .filter(source -> source.endsWith("Sample.java"))
              .map(source -> source.replaceAll(".*/|Sample.java", ""))
              .filter(name -> !page.contains("| `" + name + "` |"))
              .toList();

      assertEquals(List.of(), missing, "samples that docs/guide/samples.md does not list");
    }
  }

  /** Either quoted from a sample or a test, which run, or compiled as a file of its own. */
  @Test
  void shouldTraceEveryJavaSnippetToACompiledSource() throws Exception {
    var quoted = new ArrayList<String>();
    for (Path page : Pages.all()) {
      for (var code : Pages.code(page, "java")) {
        var source = code.source();
        if (source.isEmpty()) {
          assertTrue(
              !code.file().isEmpty(),
              page
                  + " has Java that nothing compiles: name its file in the first line, or link to"
                  + " its source in the paragraph before; it begins with: "
                  + code.text().lines().findFirst());
          continue;
        }
        assertTrue(
            words(Files.readString(source.get())).contains(words(code.text())),
            page + " quotes other code than " + source.get() + ":\n" + code.text());
        quoted.add(source.get().toFile().getName().replace(".java", ""));
      }
    }
    assertTrue(
        quoted.containsAll(List.of("ReadmeSample", "TransferSample")),
        "the quoted samples were not found: " + quoted);
  }

  @Test
  void shouldLinkOnlyToExistingFiles() throws Exception {
    var link = Pattern.compile("\\]\\(([^)#:]+)\\)");
    int checked = 0;
    for (Path page : Pages.all()) {
      var links = link.matcher(Files.readString(page));
      while (links.find()) {
        Path target = page.resolveSibling(links.group(1));
        assertTrue(
            Files.exists(target), page + " links to " + links.group(1) + ", which is not there");
        checked++;
      }
    }
    assertTrue(checked > 20, "links were not found: " + checked);
  }

  @Test
  void shouldLinkOnlyToExistingHeadings() throws Exception {
    var link = Pattern.compile("]\\(([^)#:]*)#([^)]+)\\)");
    var broken = new ArrayList<String>();
    for (Path page : Pages.all()) {
      var links = link.matcher(Files.readString(page));
      while (links.find()) {
        Path target = links.group(1).isEmpty() ? page : page.resolveSibling(links.group(1));
        if (!Files.exists(target) || !Pages.anchors(target).contains(links.group(2))) {
          broken.add(page + ": " + links.group());
        }
      }
    }
    assertEquals(List.of(), broken);
  }

  /** Messages, comments, scripts and alert rules name pages by their path from the root. */
  @Test
  void shouldNameOnlyExistingPagesOutsideTheManual() throws Exception {
    var mention = Pattern.compile("\\b(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");
    var broken = new ArrayList<String>();
    int checked = 0;
    for (Path source : Pages.sources()) {
      for (var found : mention.matcher(Files.readString(source, ISO_8859_1)).results().toList()) {
        Path page = Pages.ROOT.resolve(found.group(1));
        String anchor = found.group(2);
        if (!Files.exists(page) || (anchor != null && !Pages.anchors(page).contains(anchor))) {
          broken.add(source + ": " + found.group());
        }
        checked++;
      }
    }
    assertEquals(List.of(), broken);
    assertTrue(checked > 20, "paths were not found: " + checked);
  }

  private static String words(String text) {
    return text.replaceAll("\\s+", " ").strip();
  }

  @Test
  void shouldBeginEveryTableWithItsHeader() throws Exception {
    var broken = new ArrayList<String>();
    for (Path page : Pages.all()) {
      String prose = Files.readString(page).replaceAll("(?s)```.*?```", "");
      var tables = Pattern.compile("(?m)(?:^ *\\|.*\n)++").matcher(prose);
      while (tables.find()) {
        List<String> rows = tables.group().lines().toList();
        if (rows.size() < 2 || !rows.get(1).matches("[-|: ]+")) {
          broken.add(page + ": " + rows.get(0));
        }
      }
    }
    assertEquals(List.of(), broken);
  }
}
