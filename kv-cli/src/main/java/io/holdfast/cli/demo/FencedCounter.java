package io.holdfast.cli.demo;

import io.holdfast.kv.FencingToken;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * The demo's shared resource: a file with a counter and the highest fencing token seen. Reads and
 * writes are separate, so increments would be lost without a mutex. Each write atomically checks
 * that its token is not stale.
 */
final class FencedCounter {
  private final Path file;
  private final Path journal;

  FencedCounter(Path file) {
    this.file = file;
    this.journal = file.resolveSibling(file.getFileName() + ".journal");
  }

  /** Returns all accepted writes, in order. */
  List<Content> writes() throws IOException {
    return Files.exists(journal)
        ? Files.readAllLines(journal).stream().map(Content::parse).toList()
        : List.of();
  }

  /** Returns the counter, which starts at 0. */
  long read() throws IOException {
    try (var channel = open()) {
      return content(channel).number();
    }
  }

  /** Writes {@code number}. Returns false instead if a higher token has been seen. */
  boolean write(long number, FencingToken token) throws IOException {
    try (var channel = open();
        var exclusive = channel.lock()) {
      if (!exclusive.isValid() || content(channel).token().isAfter(token)) {
        return false;
      }
      byte[] line = (number + " " + token + "\n").getBytes(StandardCharsets.UTF_8);
      channel.write(ByteBuffer.wrap(line), 0);
      Files.write(journal, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      return true;
    }
  }

  private FileChannel open() throws IOException {
    return FileChannel.open(
        file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  /** Reads the file. Its content never gets shorter, so each write fully replaces the last. */
  private static Content content(FileChannel channel) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(128);
    channel.read(buffer, 0);
    String text = new String(buffer.array(), 0, buffer.position(), StandardCharsets.UTF_8);
    return text.isEmpty() ? new Content(0, new FencingToken(0, 0)) : Content.parse(text.strip());
  }

  /** A counter value and the token of its writer. */
  record Content(long number, FencingToken token) {
    private static Content parse(String line) {
      int blank = line.indexOf(' ');
      return new Content(
          Long.parseLong(line, 0, blank, 10), FencingToken.parse(line.substring(blank + 1)));
    }
  }
}
