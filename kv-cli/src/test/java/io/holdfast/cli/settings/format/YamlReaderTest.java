package io.holdfast.cli.settings.format;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class YamlReaderTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"2, (and in 1 more place)", "3, (and in 2 more places)"})
  void shouldCountTheOtherNoBreakSpaces(int count, String expected) throws Exception {
    var lines = IntStream.range(0, count).mapToObj(i -> "pool" + i + ":\n  size:\u00A08").toList();
    Path file = Files.write(directory.resolve("a.yml"), lines);
    var notes = new ArrayList<String>();

    new SettingsFiles(SettingsFormat.of("a.yml"), notes::add).read(file.toString(), List.of());

    assertTrue(notes.get(0).contains(expected), notes.toString());
  }
}
