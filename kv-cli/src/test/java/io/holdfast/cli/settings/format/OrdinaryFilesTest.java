package io.holdfast.cli.settings.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.internal.text.PropertiesText;
import io.holdfast.kv.InvalidArgumentException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that ordinary settings files are read correctly, or refused with a line number and a
 * remedy.
 */
class OrdinaryFilesTest {
  @TempDir Path directory;
  private final List<String> notes = new ArrayList<>();

  private String read(String file, byte[] bytes, String... profiles) {
    try {
      Path saved = Files.write(directory.resolve(file), bytes);
      return new SettingsFiles(SettingsFormat.of(file), notes::add)
          .read(saved.toString(), List.of(profiles))
          .toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void reads(String file, String text, String expected) {
    for (String lineEnd : List.of("\n", "\r\n", "\r")) {
      String saved = text.replace("\n", lineEnd);
      assertEquals(expected, read(file, saved.getBytes(UTF_8)));
      for (var charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
        assertEquals(expected, read(file, ("\uFEFF" + saved).getBytes(charset)));
      }
    }
  }

  private void refuses(String file, String text, int line, String remedy) {
    String message =
        assertThrows(InvalidArgumentException.class, () -> read(file, text.getBytes(ISO_8859_1)))
            .getMessage();
    assertTrue(message.contains(file + ":" + line + ": ") && message.contains(remedy), message);
  }

  @Test
  void shouldResolveYamlMergeKeys() {
    reads(
        "a.yml",
        "x: &x {size: 1, idle: 2}\ndb:\n  size: 9\n  <<: *x\n",
        "{x.size=1, x.idle=2, db.size=9, db.idle=2}");
    reads(
        "a.yml",
        "x: &x {a: 1}\ny: &y {a: 2, b: 3}\nz:\n  <<: [*x, *y]\n",
        "{x.a=1, y.a=2, y.b=3, z.a=1, z.b=3}");
    refuses("a.yml", "db:\n  <<: base\n", 2, "'<<: *defaults'");
    refuses("a.yml", "db: &db {<<: *db}", 1, "contain themselves");
  }

  @Test
  void shouldMergeRepeatedSectionsUnlessTheyConflict() {
    reads("a.yml", "db:\n  size: 1\nx: 2\ndb:\n  idle: 3\n", "{db.size=1, db.idle=3, x=2}");
    refuses("a.yml", "db:\n  size: 1\ndb:\n  size: 3\n", 4, "remove one");
    refuses("a.yml", "pools:\n- size: 1\npools:\n- idle: 3\n", 3, "remove one");
  }

  @Test
  void shouldReadYamlNullsAsEmptyAndRejectJsonNulls() {
    for (String none : List.of("~", "null", "Null", "NULL")) {
      reads("a.yml", "db:\n  user: " + none, "{db.user=}");
      reads("a.yml", "user: '" + none + "'", "{user=" + none + "}");
    }
    refuses("a.json", "{\n\"user\": null}", 2, "use \"\"");
    reads("a.yml", "user:\nsize: 2\n", "{user=, size=2}");
  }

  @Test
  void shouldMergeDocumentsAndRequireAProfileForConditionalOnes() {
    reads("a.yml", "size: 1\n---\nsize: 2\n", "{size=2}");
    reads("a.properties", "size=1\n#---\nsize=2\n", "{size=2}");
    refuses("a.yml", "size: 1\n---\nspring.profiles: qa\n", 3, "--profile NAME");
    refuses("a.yml", "spring.config.activate.on-cloud-platform: kubernetes", 1, "use a profile");
    refuses("a.properties", "spring.config.activate.on-profile=qa\n", 1, "--profile NAME");
    refuses("a.properties", "size=1\nsize=2\n", 2, "remove one");
    reads("a.properties", "a=1\n#---\n# pool\n#---\nb=2\n", "{a=1, b=2}");
    reads("a.yml", "---\nsize: 1\n---\n", "{size=1}");
  }

  @Test
  void shouldReadListsAndBracketedKeys() {
    reads(
        "a.properties",
        "zones[1]=b\nzones[0]=a\npools[0].size=3\n",
        "{zones=a, b, pools.0.size=3}");
    reads(
        "a.yml",
        "pools:\n- name: x\n  zones: [a, b]\n- name: y\n",
        "{pools.0.name=x, pools.0.zones=a, b, pools.1.name=y}");
    reads("a.yml", "rate:\n  '[us.east]': 7\n  '[404]': 1\n", "{rate.us.east=7, rate.404=1}");
    reads("a.yml", "rate:\n  '[/api]': 7\n", "{rate.[/api]=7}");
    reads("a.properties", "pools[us.east].size=3\n", "{pools[us.east].size=3}");
    reads("a.properties", "zones[0]=a\nzones[2]=c\n", "{zones.0=a, zones.2=c}");
    reads("a.properties", "zones[]=a, b\n", "{zones=a, b}");
    reads("a.yml", "verbs: ['PUT,HEAD', GET]", "{verbs.0=PUT,HEAD, verbs.1=GET}");
    reads("a.yml", "pools: [x, y, {tags: [a, b]}]", "{pools.0=x, pools.1=y, pools.2.tags=a, b}");
    reads("a.yml", "pools:\n- x\n- name: y\n", "{pools.0=x, pools.1.name=y}");
  }

  @Test
  void shouldRejectMalformedKeys() {
    refuses("a.yml", "shops:\n  Rome: 1\n  San Jose: 2\n", 3, "a key is made of");
    refuses("a.properties", "a=1,\\\n  2\nSan Jose=2\n", 3, "use '-'");
    refuses("a.properties", "[pool]\nsize=1\n", 1, "key prefixes");
    refuses("a.properties", "a=1\n\\uFEFFb=2\n", 2, "U+FEFF");
    refuses("a.properties", "export SIZE=1\n", 1, "--format env");
  }

  @Test
  void shouldWarnOfANoBreakSpaceThatHidesAKey() {
    read("a.yml", "# a:\u00A0b\nc: 'd:\u00A0e'\nf: |\n  g:\u00A0h\n".getBytes(UTF_8));
    assertEquals(List.of(), notes);

    reads("a.yml", "a: 1\npool:\n  size:\u00A08\n", "{a=1, pool=size:\u00A08}");
    read("a.yml", "pool:\n  text\n  size:\u202F8\n".getBytes(UTF_8));
    assertEquals(13, notes.size());
    notes.forEach(note -> assertTrue(note.contains("a.yml:3: a no-break space"), note));
  }

  @Test
  void shouldNameASyntaxErrorBesideANarrowNoBreakSpace() {
    byte[] text = "# Note:\u202Fx\na: [1\nb: 2\n".getBytes(UTF_8);

    String message =
        assertThrows(InvalidArgumentException.class, () -> read("a.yml", text)).getMessage();

    assertTrue(message.contains("a.yml:3: expected ',' or ']'"), message);
  }

  @Test
  void shouldReadOrRejectUnusualValues() {
    refuses("a.yml", "a: 1\nb: [2\n", 3, "check the indentation");
    var pasted =
        assertThrows(
            InvalidArgumentException.class,
            () -> read("a.yml", "a:\u00A01\nb: 2\n".getBytes(UTF_8)));
    assertTrue(pasted.getMessage().contains("a.yml:1: a no-break space"));
    reads("a.json", "{\n\t\"size\": 12 // per node\n}", "{size=12}");
    reads("a.yml", "a: ${HOME}\nb: ${PORT:80}\n", "{a=${HOME}, b=${PORT:80}}");
    reads("a.properties", "a=1,\\\n  2\nb=C:\\\\\nc=é\n", "{a=1,2, b=C:\\, c=é}");
    refuses("a.yml", "a: !vault abc\n", 1, "in quotes");
  }

  @Test
  void shouldRefuseOtherEncodingsInEveryFormat() {
    for (String file : List.of("a.properties", "a.yml", "a.json", "a.env")) {
      refuses(file, "a=1\nb=é\n", 2, "not valid UTF-8: save it as UTF-8");
      refuses(file, "a=1\nb=\0\n", 2, "NUL character");
    }
  }

  @Test
  void shouldImportAnExportedNulCharacter() {
    String exported = PropertiesText.ascii(Map.of("a", "x\0y"));
    assertEquals("{a=x\0y}", read("a.properties", exported.getBytes(UTF_8)));
  }

  @Test
  void shouldWarnOfAnUnknownProfileAndAnAmbiguousValue() {
    assertEquals("{mode=0640}", read("a.yml", "mode: 0640".getBytes(UTF_8), "prdo"));
    assertEquals(2, notes.size());
    assertTrue(notes.get(0).contains("profile 'prdo'"), notes::toString);
    assertTrue(notes.get(1).startsWith("'mode' keeps its text"), notes::toString);
  }

  @Test
  void shouldRefuseOversizedFiles() {
    refuses("a.yml", "a: " + "[".repeat(6000) + "]".repeat(6000), 1, "nested more than 32");
    refuses("a.json", "{\"a\":" + "[".repeat(6000), 1, "nested more than 32");
    refuses("a.yml", "a: [" + "1,".repeat(250_000) + "]", 1, "split it");
    refuses(
        "a.yml",
        "{a: &a " + "x".repeat(100_000) + ", b: [" + "*a,".repeat(1000) + "]}",
        1,
        "split it");
    var large =
        assertThrows(InvalidArgumentException.class, () -> read("a.env", new byte[17 << 20]));
    assertTrue(large.getMessage().endsWith("is larger than 16 MiB: split it"));
  }

  @Test
  void shouldReadEnvFiles() {
    reads(
        ".env.local",
        "# shop\nexport A=1 # one\nB=\"x \\\"y\\\"\"\nC='$x\n#'\nD=\nE=a#b\n",
        "{A=1, B=x \"y\", C=$x\n#, D=, E=a#b}");
    refuses("a.env", "A='1\n2'\nB=\"open\n", 3, "one pair of quotes");
    refuses("a.env", "A=1\nsource other\n", 2, "NAME=VALUE");
  }
}
