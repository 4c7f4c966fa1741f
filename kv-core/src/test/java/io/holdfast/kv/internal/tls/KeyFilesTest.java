package io.holdfast.kv.internal.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.logging.HandOff;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyFilesTest {
  @TempDir private Path folder = Path.of("");
  private Path certificate = Path.of("");
  private Path key = Path.of("");
  private int reads;

  @BeforeEach
  void writeBoth() throws IOException {
    certificate = folder.resolve("certificate");
    key = folder.resolve("key");
    write(certificate, "one", 1);
    write(key, "one", 1);
  }

  private static void write(Path file, String text, long second) throws IOException {
    Files.writeString(file, text);
    Files.setLastModifiedTime(file, FileTime.fromMillis(1000 * second));
  }

  private KeyFiles<String> files() {
    return new KeyFiles<>(List.of(certificate, key), this::read);
  }

  /** Both files must say the same. */
  private String read() {
    reads++;
    try {
      String text = Files.readString(certificate);
      if (text.equals(Files.readString(key))) {
        return text;
      }
    } catch (IOException e) {
      throw new InvalidArgumentException("one is missing", e);
    }
    throw new InvalidArgumentException("they do not go together");
  }

  @Test
  void shouldReloadOnlyWhenTheFilesChange() throws IOException {
    KeyFiles<String> files = files();
    assertEquals("one", files.newest());
    assertEquals(1, reads);

    write(certificate, "two", 2);
    write(key, "two", 2);
    assertEquals("two", files.newest());
    assertEquals("two", files.newest());
    assertEquals(2, reads);
  }

  @Test
  void shouldKeepTheOldKeyPairUntilBothFilesAreRenewed() throws IOException {
    KeyFiles<String> files = files();
    write(certificate, "two", 2);
    assertEquals("one", files.newest());
    assertEquals("one", files.newest());

    write(key, "two", 3);
    assertEquals("two", files.newest());
  }

  @Test
  void shouldKeepTheOldKeyPairWhileAFileIsMissing() throws IOException {
    KeyFiles<String> files = files();
    Files.delete(key);
    assertEquals("one", files.newest());

    write(certificate, "two", 2);
    write(key, "two", 2);
    assertEquals("two", files.newest());
  }

  @Test
  void shouldReadFilesThatWereRepairedWithoutANewTimestampAndWarnOnce() throws IOException {
    KeyFiles<String> files = files();
    write(certificate, "two", 2);
    var log = new ByteArrayOutputStream();
    HandOff.flush();
    PrintStream original = System.err;
    System.setErr(new PrintStream(log, true, UTF_8));
    try {
      assertEquals("one", files.newest());
      assertEquals("one", files.newest());
      HandOff.flush();
    } finally {
      System.setErr(original);
    }
    assertEquals(
        1, log.toString(UTF_8).lines().filter(line -> line.contains("Could not reload")).count());

    write(key, "two", 1);
    assertEquals("two", files.newest());
  }

  @Test
  void shouldFailToStartWhenTheFilesAreMissing() throws IOException {
    Files.delete(key);
    assertThrows(InvalidArgumentException.class, this::files);
  }
}
