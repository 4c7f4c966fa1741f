package io.holdfast.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Messages reach the wire, JSON and the commands that users copy. */
class DefaultLocaleTest {
  private static final Path ROOT = Path.of("../..");
  private static final Pattern LOCAL =
      Pattern.compile(
          "%[0-9$,.+-]*[dfeg]|to(Lower|Upper)Case\\(\\)|String::to(Lower|Upper)Case|ofPattern\\(");

  @Test
  void shouldNotFormatWithTheDefaultLocale() throws IOException {
    var found = new ArrayList<String>();
    for (Path file : SourceTree.files(ROOT)) {
      if (ROOT.relativize(file).toString().matches("(kv-|integrations).*/src/main/.*\\.java")) {
        Stream.of(Files.readString(file).split(";\n"))
            .filter(
                statement -> LOCAL.matcher(statement).find() && !statement.contains("Locale.ROOT"))
            .forEach(statement -> found.add(file.getFileName() + ": " + statement.strip()));
      }
    }
    assertEquals(List.of(), found, "use a string conversion, or pass Locale.ROOT");
  }
}
