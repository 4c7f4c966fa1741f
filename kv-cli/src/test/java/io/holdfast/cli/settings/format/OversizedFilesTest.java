package io.holdfast.cli.settings.format;

import static io.holdfast.cli.settings.format.SettingsFormat.ENV;
import static io.holdfast.cli.settings.format.SettingsFormat.JSON;
import static io.holdfast.cli.settings.format.SettingsFormat.PROPERTIES;
import static io.holdfast.cli.settings.format.SettingsFormat.YAML;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file beyond a limit gets a short error that names the limit. */
class OversizedFilesTest {
  private static final String LONG = "k".repeat(2000);

  private final Path file;

  OversizedFilesTest(@TempDir Path folder) {
    this.file = folder.resolve("settings");
  }

  @Test
  void shouldLimitMergesEvenIfTheyAddNothing() throws IOException {
    String anchor = "a: &a\n" + lines("  k%s: v\n", 1000);

    assertEquals(2000, read(YAML, anchor + "b: {<<: [" + "*a,".repeat(100) + "]}").size());
    assertRefused("200000 merged keys", YAML, anchor + "b: {<<: [" + "*a,".repeat(200) + "]}");
    assertRefused(
        "200000 merged keys",
        YAML,
        "a: &a {" + "<<: [],".repeat(1000) + "}\nb: [" + "*a,".repeat(200) + "]");
  }

  @Test
  void shouldLimitAPathBeforeItLeadsToAValue() {
    assertRefused("at most 512 bytes", JSON, "{\"" + LONG + "\": {}}");
    assertRefused("at most 512 bytes", YAML, "? " + LONG + "\n: {}");
    assertRefused("at most 512 bytes", ENV, LONG + "=\"open");
    assertRefused("at most 512 bytes", PROPERTIES, LONG + "=1");
  }

  @Test
  void shouldNameEachLimitOfTheExpansion() {
    String nine = "a: &a [x,x,x,x,x,x,x,x,x]\nb: &b [" + "*a,".repeat(100) + "]\n";

    assertRefused("50000 values", YAML, nine + "c: [" + "*b,".repeat(100) + "]");
    assertRefused("16 MiB", YAML, "a: &a " + LONG + "\nb: [" + "*a,".repeat(9000) + "]");
    assertRefused("200000 elements", JSON, "{\"a\": [" + "{},".repeat(200_000) + "]}");
    assertRefused("1000 documents", PROPERTIES, "a=1\n#---\n".repeat(1001));
    assertRefused("maximum allowed (1000)", JSON, "{\"a\": " + "9".repeat(1001) + "}");
  }

  @Test
  void shouldLimitProfiles() {
    assertRefused(
        "at most 100 profiles", PROPERTIES, "spring.profiles.include=" + lines("p%s,", 101));
    assertRefused(
        "at most 100 profiles", PROPERTIES, "spring.profiles.include=" + lines("p%s,", 100));
    assertRefused(
        "at most 1000 characters", PROPERTIES, "spring.config.activate.on-profile=" + LONG);
  }

  @Test
  void shouldKeepTheRemedyOfAnErrorThatQuotesALongText() {
    assertRefused("write the value itself", YAML, "a: !" + LONG + " x");
  }

  private static String lines(String form, int count) {
    return IntStream.range(0, count).mapToObj(form::formatted).collect(Collectors.joining());
  }

  private Map<String, String> read(SettingsFormat format, String text) throws IOException {
    return new SettingsFiles(format, note -> {})
        .read(Files.writeString(file, text).toString(), List.of("default"));
  }

  private void assertRefused(String limit, SettingsFormat format, String text) {
    String error =
        assertThrows(InvalidArgumentException.class, () -> read(format, text)).getMessage();
    assertTrue(error.contains(limit) && error.length() < 500, error);
  }
}
