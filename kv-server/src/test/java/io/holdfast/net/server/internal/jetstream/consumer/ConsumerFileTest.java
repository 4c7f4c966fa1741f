package io.holdfast.net.server.internal.jetstream.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsumerFileTest {
  private static final Instant MADE = Instant.parse("2026-01-01T00:00:00.123456789Z");

  @TempDir Path directory;

  private Path path;
  private ConsumerFile file;

  @BeforeEach
  void open() {
    path = directory.resolve("made").resolve("consumers");
    file = new ConsumerFile(path);
  }

  private static ConsumerCheckpoint consumer(String name, long delivered) {
    return new ConsumerCheckpoint(
        new ConsumerCheckpoint.Id("B", name),
        7,
        MADE,
        delivered,
        10 * delivered,
        5,
        Bytes.utf8("{\"name\":\"" + name + "\",\"description\":\"zwölf\n\"}"));
  }

  private static ConsumerCheckpoint later(ConsumerCheckpoint consumer) {
    return new ConsumerCheckpoint(consumer.id(), 7, MADE.plusNanos(1), 0, 0, 5, consumer.config());
  }

  private List<ConsumerCheckpoint> read() throws IOException {
    return List.copyOf(new ConsumerFile(path).read());
  }

  @Test
  void shouldBeEmptyBeforeAnythingIsWritten() throws Exception {
    assertEquals(List.of(), read());
  }

  @Test
  void shouldKeepWritingWhileItsOwnPathLeadsToTheSameDirectory() throws Exception {
    Files.createDirectories(directory.resolve("volume/data"));
    Path release = Files.createDirectory(directory.resolve("volume/release"));
    Path unrelated = Files.createDirectory(directory.resolve("data"));
    Path link = Files.createSymbolicLink(directory.resolve("link"), release);
    path = link.resolve("../data/server/consumers");
    file = new ConsumerFile(path);

    Files.delete(unrelated);
    file.append(List.of(consumer("one", 1).fullRecord()));

    assertEquals(List.of(consumer("one", 1)), read());
  }

  @Test
  void shouldReadBackTheWrittenState() throws Exception {
    file.append(List.of(consumer("one", 0).fullRecord(), consumer("two", 3).fullRecord()));
    file.append(List.of(consumer("one", 4).progressRecord()));

    assertEquals(List.of(consumer("one", 4), consumer("two", 3)), read());
  }

  @Test
  void shouldApplyAProgressRecordOnlyToItsOwnConsumer() throws Exception {
    ConsumerCheckpoint second = later(consumer("one", 0));
    file.append(List.of(consumer("one", 4).fullRecord(), second.progressRecord()));
    assertEquals(List.of(consumer("one", 4)), read());

    file.append(List.of(second.fullRecord(), consumer("one", 5).progressRecord()));

    assertEquals(List.of(second), read());
  }

  @Test
  void shouldRecoverThePreviousStateAfterTruncationAtAnyOffset() throws Exception {
    file.append(List.of(consumer("one", 1).fullRecord()));
    int before = (int) Files.size(path);
    file.append(List.of(consumer("one", 2).progressRecord()));
    byte[] whole = Files.readAllBytes(path);
    // The last byte is the line break, and the line is complete without it.
    for (int length = before; length < whole.length - 1; length++) {
      Files.write(path, Arrays.copyOf(whole, length));

      assertEquals(List.of(consumer("one", 1)), read(), "cut at " + length);
    }
    // Lines that are appended after a truncated one are not lost.
    new ConsumerFile(path).append(List.of(consumer("one", 3).progressRecord()));
    assertEquals(List.of(consumer("one", 3)), read());
  }

  @Test
  void shouldDetectAChangedByte() throws Exception {
    file.append(List.of(consumer("one", 1).fullRecord()));
    int before = (int) Files.size(path);
    file.append(List.of(consumer("one", 2).progressRecord()));
    byte[] whole = Files.readAllBytes(path);
    for (int i = before; i < whole.length; i++) {
      byte[] changed = whole.clone();
      changed[i] ^= 1;
      Files.write(path, changed);

      List<ConsumerCheckpoint> read = read();

      assertTrue(
          read.equals(List.of(consumer("one", 1))) || isBlank(whole[i]),
          () -> read + " in " + new String(changed, StandardCharsets.UTF_8));
    }
  }

  private static boolean isBlank(byte character) {
    return character == '\n';
  }

  @Test
  void shouldRewriteTheFileWhenMostOfItIsObsolete() throws Exception {
    List<Map<String, Object>> once = List.of(consumer("one", 1).fullRecord());
    file.append(once);
    assertFalse(file.needsCompaction());
    List<Map<String, Object>> many =
        Collections.nCopies(10_000, consumer("one", 2).progressRecord());
    file.append(many);
    assertTrue(file.needsCompaction());

    file.rewrite(List.of(consumer("one", 2).fullRecord()));

    assertFalse(file.needsCompaction());
    assertTrue(Files.size(path) < 1000);
    assertEquals(List.of(consumer("one", 2)), read());
    file.append(List.of(consumer("one", 3).progressRecord()));
    assertEquals(List.of(consumer("one", 3)), read());
  }
}
