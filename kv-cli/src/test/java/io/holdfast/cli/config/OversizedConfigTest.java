package io.holdfast.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A configuration beyond a limit gets a short error that names the limit. */
class OversizedConfigTest {
  private static final String DIGITS = "9".repeat(100_000);

  private final Path folder;

  OversizedConfigTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void shouldCountEachInclude() throws IOException {
    Files.writeString(folder.resolve("empty.conf"), "");
    Files.writeString(folder.resolve("large.conf"), "#" + DIGITS.repeat(10));

    assertEquals(1000, read("include empty.conf\n".repeat(999)).files().size());
    assertRefused("at most 1000 files", "include empty.conf\n".repeat(1000));
    assertRefused("at most 16 MiB", "include large.conf\n".repeat(17));
  }

  @Test
  void shouldCountEachUseOfAVariable() {
    assertRefused(
        "at most 500000 values", "a: [" + "x,".repeat(1000) + "]\nb: [" + "$a,".repeat(500) + "]");
    assertRefused("at most 16 MiB", "a: " + DIGITS + "\nb: [" + "$a,".repeat(170) + "]");
  }

  @Test
  void shouldLimitKeysAndPaths() {
    assertRefused("at most 10000 keys", keys(10_001));
    assertRefused("at most 256 characters", "k".repeat(257) + ": 1");
    assertRefused("more than 4096 characters", "include " + DIGITS);
  }

  @Test
  void shouldStopAtAThousandErrors() {
    String error =
        assertThrows(InvalidArgumentException.class, () -> read(keys(2000))).getMessage();

    assertEquals(51, error.lines().count());
    assertTrue(error.endsWith("and at least 950 more"), error);
  }

  @Test
  void shouldQuoteOnlyTheStartOfAValue() {
    assertRefused("at most 999999999d", "ping_interval: " + DIGITS + "s");
    assertRefused("to 67108864 bytes", "max_payload: " + DIGITS + "k");
    assertRefused("to 65535", "port: " + DIGITS);
    assertRefused("'listen'", "listen: " + DIGITS + "x");
  }

  @Test
  void shouldReadABlockAtTheEndOfTheFile() throws IOException {
    assertEquals(folder.resolve("\nd\n"), read("store_dir: (\nd\n)").settings().data());
  }

  private static String keys(int count) {
    return IntStream.range(0, count).mapToObj(i -> "k" + i + ": 1\n").collect(Collectors.joining());
  }

  private ServerConfig read(String text) throws IOException {
    return ServerConfig.read(Files.writeString(folder.resolve("h.conf"), text), name -> null);
  }

  private void assertRefused(String limit, String text) {
    String error = assertThrows(InvalidArgumentException.class, () -> read(text)).getMessage();
    assertTrue(error.contains(limit) && error.length() < 500, error);
  }
}
