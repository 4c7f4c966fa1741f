package io.holdfast.cli.settings.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.TextDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that each format reads back what it writes, and that errors name their line. */
class SettingsFormatTest {
  private static final String[] PARTS = {"a", "b", "c", "on", "1", "a-b", "x_y", "null"};
  private static final String[] VALUES = {
    "",
    " ",
    "x",
    "no",
    "true",
    "null",
    "~",
    "0",
    "-0",
    "007",
    "1.10",
    "-0.0",
    "0.0000001",
    "1e3",
    "12345678901234567890",
    "a: b",
    "- a",
    "# a",
    "'",
    "\"",
    "\\",
    "line\nline\n",
    "\t",
    "{a}",
    "[a]",
    "a, b",
    "é€𝄞",
    "=x",
    "!x",
    "&a",
    "*a",
    "2026-01-01",
    "0x1f",
    "\u0000\u007f",
    "\u2028",
  };

  @ParameterizedTest
  @EnumSource(SettingsFormat.class)
  void shouldRoundTripRandomSettings(SettingsFormat form) {
    for (long seed = 0; seed < 300; seed++) {
      var random = new Random(seed);
      var settings = new TreeMap<String, String>();
      for (int i = random.nextInt(12); i >= 0; i--) {
        settings.put(key(random), VALUES[random.nextInt(VALUES.length)]);
      }

      if (form == SettingsFormat.ENV && settings.toString().contains("\0")) {
        assertThrows(InvalidArgumentException.class, () -> form.write(settings));
        continue;
      }

      String written = form.write(settings);

      assertEquals(written, TextDecoder.decode("it", written.getBytes(StandardCharsets.UTF_8)));
      assertEquals(settings, read(form, written), () -> written);
    }
  }

  /** Some are a value and a section at once. */
  private static String key(Random random) {
    var key = new StringBuilder(PARTS[random.nextInt(PARTS.length)]);
    for (int i = random.nextInt(3); i > 0; i--) {
      key.append('.').append(PARTS[random.nextInt(PARTS.length)]);
    }
    return key.toString();
  }

  @Test
  void shouldFlattenSectionsAndListsAndKeepValuesVerbatim() {
    assertEquals(
        Map.of("a.b", "1.10", "a.c", "x, no, 007", "d.e.f", "0x1f", "g", ""),
        read(SettingsFormat.YAML, "a: {b: 1.10, c: [x, no, 007]}\nd.e:\n  f: 0x1f\ng: []\n"));
    assertEquals(Map.of("a.b", "1.10"), read(SettingsFormat.JSON, "{\"a\": {\"b\": 1.10}}"));
  }

  @Test
  void shouldNameTheLineOfAMistake() {
    assertWrong("it:3: 'a.b' is defined twice", "a:\n  b: 1\n  b: 2\n");
    assertWrong("it:2: 'a.b' is defined twice", "a.b: 1\na: {b: 2}\n");
    assertWrong("it:2: expected ',' or ']'", "a: [1\n");
    assertWrong(
        "it:1: sections are nested more than 32 deep, or contain themselves", "a: &x {b: *x}");
    assertWrong("it:1: the top level must be a mapping", "just text");
  }

  private static Map<String, String> read(SettingsFormat form, String text) {
    var settings = new SettingsCollector("it");
    form.parse(text, settings);
    return SettingKeys.merge(settings.documents());
  }

  private static void assertWrong(String message, String text) {
    var wrong = assertThrows(InvalidArgumentException.class, () -> read(SettingsFormat.YAML, text));
    String said = String.valueOf(wrong.getMessage());
    assertTrue(said.startsWith(message), said);
  }
}
