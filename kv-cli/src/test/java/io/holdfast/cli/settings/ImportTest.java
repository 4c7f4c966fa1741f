package io.holdfast.cli.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.CommandsOnAServer;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.BucketConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a second import does to lists and to the order of maps. */
class ImportTest {
  private final CommandsOnAServer config = new CommandsOnAServer("config");

  @TempDir Path directory;

  @BeforeEach
  void createBucket() throws InterruptedException {
    config.store().createBucket(BucketConfig.builder("shop").history(5).build());
  }

  @AfterEach
  void stop() {
    config.close();
  }

  private String file(String format, String text) throws IOException {
    return Files.writeString(directory.resolve("a." + format), text).toString();
  }

  private String imported(String yaml) throws IOException {
    return config.done("import", "shop", file("yaml", yaml));
  }

  private String stored() {
    return config.done("get", "shop").strip().replace('\n', ' ');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "u: [{name: a, admin: true}, {name: b}] | u: [{name: b}] | u.0.name=b",
        "{u: [a], u-x: 1} | u: ['a,b'] | u.0=a,b u-x=1",
        "u: ['a,b', c] | u: [c] | u=c",
        "m: {'[a.b]': [{n: a, admin: true}, {n: b}]} | m: {'[a.b]': [{n: b}]} | m.[a.b].0.n=b",
        "m: {'[a.b]': ['a,b', c]} | m: {'[a.b]': [c]} | m.[a.b].0=c",
        "u: [{name: a}] | u: [] | u=",
        "u: ['a,b', c] | u: [] | u=",
        "q: {0: a, 1: b} | q: {0: c} | q.0=c q.1=b"
      })
  void shouldReplaceListsButNotMaps(String first, String second, String expected)
      throws IOException {
    imported(first);

    imported(second);

    assertEquals(Set.of(expected.split(" ", -1)), Set.of(stored().split(" ", -1)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "u: [{name: a, admin: true}] | u.0.name=b | u.0.admin",
        "u: [a, 'b,c'] | u.0=b,c | u.1",
        "m: {'[a.b]': [{n: a, admin: true}]} | m.[a.b].0.n=b | m.[a.b].0.admin",
        "errors: {404: a, 500: b} | errors= | errors.404",
        "max-size: 1 | maxSize=2 | max-size"
      })
  void shouldRefuseAFileThatStoredKeysWouldMixWith(String first, String second, String named)
      throws IOException {
    imported(first);
    String before = stored();
    String file = file("properties", second);

    config.refused(ExitCode.USAGE, named, "import", "shop", file);
    assertEquals(before, stored());

    config.done("import", "shop", file, "--replace");
    assertEquals(second, stored());
  }

  @Test
  void shouldStoreANewOrderOfUnchangedValues() throws IOException {
    imported("p: {a: 1, b: 2}");

    assertTrue(imported("p: {b: 2, a: 1}").contains("new order"));
    config.done("set", "shop", "p.b=3");

    assertEquals("p.b=3 p.a=1", stored());
    assertEquals("no changes\n", imported("p: {b: 3, a: 1}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"properties", "yaml", "json", "env"})
  void shouldExportInOrder(String format) throws IOException {
    imported("h: {'www.b.org': 1, 'api.c.org': 2, 'www.a.org': 3, www: 4, 'api.a': 5}");

    String exported = config.done("get", "shop", "--format", format);

    assertEquals("no changes\n", config.done("import", "shop", file(format, exported)), exported);
  }

  @ParameterizedTest
  @CsvSource({
    "yaml, password: !hunter2 x",
    "yaml, password: *hunter2",
    "yaml, password: {hunter2}",
    "yaml, password: {hunter2 x}",
    "json, {password: hunter2}"
  })
  void shouldNotQuoteAnUnquotedPassword(String format, String text) throws IOException {
    assertEquals(ExitCode.USAGE, config.run("import", "shop", file(format, text)));
    assertFalse(config.errors().contains("hunter2"), config.errors());

    assertEquals(ExitCode.USAGE, config.run("set", "shop", "password=", "hunter2"));
    assertFalse(config.errors().contains("hunter2"), config.errors());
  }

  @Test
  void shouldImportAnEmptySecretInBraces() throws IOException {
    config.done("import", "shop", file("yaml", "credentials: {user: app, password: }"));

    assertTrue(config.done("get", "shop").contains("credentials.password"));
  }
}
