package io.holdfast.samples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The pages for people in this repository: its README and its like, and everything in docs. */
final class Pages {
  static final Path ROOT = Path.of("..");

  private static final Path README = ROOT.resolve("README.md");
  private static final Path README_SAMPLE =
      ROOT.resolve("samples/src/main/java/io/holdfast/samples/ReadmeSample.java");

  private static final Pattern FENCE =
      Pattern.compile("^```(\\w+)\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);

  private Pages() {}

  /** A link to a source that the build compiles, or a comment for one that the archive lacks. */
  private static final Pattern SOURCE =
      Pattern.compile(
          "(?:\\]\\(|<!-- source: )([\\w./-]*/src/(?:main|test)/java/[\\w/]+\\.java)(?:\\)| -->)");

  /** A piece of code on a page; {@code before}: the paragraph that leads to it. */
  record Code(Path page, String before, String text) {
    /** The text after {@code // file: } in the first line; empty when it does not begin so. */
    String file() {
      String first = text.lines().findFirst().orElse("");
      String prefix = "// file: ";
      return first.startsWith(prefix) ? first.substring(prefix.length()) : "";
    }

    /** The source that the paragraph before links to. The README's snippets need no link. */
    Optional<Path> source() {
      return SOURCE
          .matcher(before)
          .results()
          .map(link -> page.resolveSibling(link.group(1)))
          .findFirst()
          .or(this::readmeSample);
    }

    private Optional<Path> readmeSample() {
      return page.equals(README) && file().isEmpty()
          ? Optional.of(README_SAMPLE)
          : Optional.empty();
    }

    /** Without the line that carries the label. */
    String body() {
      return text.substring(text.indexOf('\n') + 1);
    }
  }

  static List<Path> all() throws IOException {
    var pages = new ArrayList<Path>();
    try (var top = Files.list(ROOT);
        var manual = Files.walk(ROOT.resolve("docs"))) {
      Stream.concat(top, manual)
          .filter(file -> file.toString().endsWith(".md"))
          .sorted()
          .forEach(pages::add);
    }
    return pages;
  }

  /** Returns the repository's other files, without those that a build or a run creates. */
  static List<Path> sources() throws IOException {
    var sources = new ArrayList<Path>();
    addSources(ROOT, sources);
    return sources;
  }

  private static void addSources(Path folder, List<Path> sources) throws IOException {
    try (var entries = Files.newDirectoryStream(folder)) {
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        if (name.matches("target|node_modules|holdfast-data|trial|.*\\.md|\\.(?!ci$).*")) {
          continue;
        }
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          addSources(entry, sources);
        } else if (Files.isRegularFile(entry) && Files.size(entry) < 1 << 20) {
          sources.add(entry);
        }
      }
    }
  }

  /** Returns the anchors that GitHub derives from a page's headings. */
  static List<String> anchors(Path page) throws IOException {
    return Files.readAllLines(page).stream()
        .filter(line -> line.matches("#+ .*"))
        .map(line -> line.replaceAll("^#+ |[^\\w -]", "").replace(' ', '-'))
        .map(anchor -> anchor.toLowerCase(Locale.ROOT))
        .toList();
  }

  static List<Code> code(Path page, String language) throws IOException {
    String text = Files.readString(page);
    return FENCE
        .matcher(text)
        .results()
        .filter(fence -> fence.group(1).equals(language))
        .map(fence -> new Code(page, paragraphBefore(text, fence.start()), fence.group(2)))
        .toList();
  }

  private static String paragraphBefore(String text, int fence) {
    String above = text.substring(0, fence).stripTrailing();
    return above.substring(above.lastIndexOf("\n\n") + 1);
  }
}
