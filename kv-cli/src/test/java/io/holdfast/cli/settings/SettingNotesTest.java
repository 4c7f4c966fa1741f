package io.holdfast.cli.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which keys and maps the notes of a write name. */
class SettingNotesTest {
  @ParameterizedTest
  @CsvSource({
    "a.maxSize, a.max-size, true, true",
    "a[0].host, a.0.host, true, true",
    "a[/x], a.[/x], true, true",
    "a[1], a, true, true",
    "a, a.1.host, true, true",
    "a, a.0[/x], true, true",
    "a.0.roles.0, a.0.roles, true, true",
    "a.0.name, a.0.admin, false, true",
    "a.0[/x], a.1[/x], false, true",
    "a.0, a.name, false, true",
    "a.404, a.500, false, false",
    "a.0, ab.1, false, false",
    "a, a.2fa, false, false",
    "a.b, a, false, false"
  })
  void shouldNameOnlyOverlappingKeys(String written, String stored, boolean bySet, boolean byFile) {
    var keys = List.of(written);

    assertEquals(bySet, note(OverlapNote.ofArguments(keys), Stream.of(stored)).endsWith(stored));
    assertEquals(byFile, note(OverlapNote.ofFile(keys), Stream.of(stored)).endsWith(stored));
  }

  @Test
  void shouldNameTwentyKeysWithOneOfEachList() {
    var stored = Stream.concat(IntStream.range(1, 100).mapToObj(i -> "a." + i), Stream.of("z.1"));

    String note = note(OverlapNote.ofFile(List.of("a.0", "z.0")), stored);

    assertEquals(20, note.chars().filter(each -> each == '.').count(), note);
    assertTrue(note.endsWith("z.1 and 80 more"), note);
  }

  @ParameterizedTest
  @CsvSource({
    "a[/**] a[/x/**] b.c[*.js] b.c[*.css], a b.c",
    "a[/**] a.home, a",
    "a.[/**] a[/x], a",
    "a.get* a.put, a",
    "a.cors./** a.name, ''",
    "a.com.x* a.org.y*, a",
    "a.com.x* b, ''",
    "myMap[/**] my-map[/x], myMap",
    "a.0[/**].b[x*] a.0[/**].b.y, a.0[/**].b",
    "a[/**].role a[/**].verb b, ''",
    "a[/x] a[/y], ''"
  })
  void shouldNameEachMapOfSeveralEntriesWithAPattern(String keys, String maps) {
    var text = new StringWriter();

    MapOrderNote.print(new PrintWriter(text), List.of(keys.split(" ", -1)));

    assertEquals(maps, text.toString().replaceAll(".*'(.*)'.*\\R", "$1 ").strip());
  }

  private static String note(OverlapNote note, Stream<String> stored) {
    var text = new StringWriter();
    note.print(new PrintWriter(text), stored);
    return text.toString().strip();
  }
}
