package io.holdfast.net.server.internal.jetstream.consumer;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.PinnedPath;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.DateTimeException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The file of consumer checkpoints: checksummed JSON lines that are appended and occasionally
 * compacted. It is never fsynced, because after a power failure clients can recreate their
 * consumers. Used by one thread at a time.
 */
public final class ConsumerFile {
  private static final Log log = Log.of(ConsumerFile.class);
  private static final int CHECKSUM_DIGITS = 8;
  private static final long MIN_TO_REWRITE = 1024 * 1024;
  private static final int GROWTH_TO_REWRITE = 3;

  private final Path path;

  /** The data directory, since the file's own folder may not exist yet. */
  private final PinnedPath directory;

  private long sizeWhenWritten;
  private long size;

  public ConsumerFile(Path path) {
    this.path = path;
    // Neither absolute nor normalized: such a path can lead elsewhere than the one that is written.
    this.directory = PinnedPath.of(path.resolveSibling("").resolveSibling(""));
  }

  /** Reads all checkpoints, skipping truncated or corrupt lines. */
  Collection<ConsumerCheckpoint> read() throws IOException {
    Map<ConsumerCheckpoint.Id, ConsumerCheckpoint> consumers = new LinkedHashMap<>();
    if (!Files.exists(path)) {
      return List.of();
    }
    byte[] bytes = Files.readAllBytes(path);
    size = bytes.length;
    int unreadable = applyRecords(bytes, consumers);
    if (unreadable > 0) {
      log.warn(
          "Skipped {} truncated or corrupt lines in {}; affected consumers resume earlier"
              + " or must be recreated by their clients",
          unreadable,
          path);
    }
    return consumers.values();
  }

  /** Returns how many lines {@link #read} would skip. */
  public int countUnreadable() throws IOException {
    return Files.exists(path) ? applyRecords(Files.readAllBytes(path), new LinkedHashMap<>()) : 0;
  }

  /** Returns the number of unreadable lines. */
  private static int applyRecords(
      byte[] bytes, Map<ConsumerCheckpoint.Id, ConsumerCheckpoint> consumers) {
    int unreadable = 0;
    for (String line : new String(bytes, StandardCharsets.UTF_8).lines().toList()) {
      if (!line.isEmpty() && !applyRecord(line, consumers)) {
        unreadable++;
      }
    }
    return unreadable;
  }

  private static boolean applyRecord(
      String line, Map<ConsumerCheckpoint.Id, ConsumerCheckpoint> consumers) {
    if (line.length() <= CHECKSUM_DIGITS
        || !line.startsWith(checksum(line.substring(CHECKSUM_DIGITS)))) {
      return false;
    }
    try {
      JsonFields json = RequestBody.parse(Bytes.utf8(line.substring(CHECKSUM_DIGITS)));
      ConsumerCheckpoint.Id id = ConsumerCheckpoint.Id.in(json);
      if (json.has("config")) {
        consumers.put(id, ConsumerCheckpoint.read(json));
      } else {
        consumers.computeIfPresent(id, (same, consumer) -> consumer.apply(json));
      }
      return true;
    } catch (ApiError | DateTimeException e) {
      return false;
    }
  }

  /** Returns whether the file has grown enough to be compacted. */
  boolean needsCompaction() {
    return size > MIN_TO_REWRITE && size > GROWTH_TO_REWRITE * sizeWhenWritten;
  }

  void append(List<Map<String, Object>> lines) throws IOException {
    checkDirectory();
    byte[] bytes = bytes(lines);
    Path folder = path.getParent();
    if (size == 0 && folder != null) {
      Files.createDirectories(folder);
    }
    write(path, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    size += bytes.length;
  }

  /** Atomically replaces the file's contents. */
  void rewrite(List<Map<String, Object>> lines) throws IOException {
    checkDirectory();
    byte[] bytes = bytes(lines);
    Path fresh = path.resolveSibling(path.getFileName() + ".new");
    write(
        fresh,
        bytes,
        StandardOpenOption.CREATE,
        StandardOpenOption.WRITE,
        StandardOpenOption.TRUNCATE_EXISTING);
    Files.move(fresh, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    size = bytes.length;
    sizeWhenWritten = size;
  }

  private void checkDirectory() throws IOException {
    if (directory.isReplaced()) {
      throw new IOException("the data directory was moved, replaced or mounted over");
    }
  }

  private static void write(Path file, byte[] bytes, StandardOpenOption... options)
      throws IOException {
    try (FileChannel channel = FileChannel.open(file, options)) {
      ByteBuffer left = ByteBuffer.wrap(bytes);
      while (left.hasRemaining()) {
        channel.write(left);
      }
    }
  }

  private static byte[] bytes(List<Map<String, Object>> lines) throws IOException {
    var out = new ByteArrayOutputStream();
    // Terminate any truncated line left by an earlier write.
    out.write('\n');
    for (Map<String, Object> line : lines) {
      String json = JSON.std.asString(line);
      out.writeBytes(checksum(json).getBytes(StandardCharsets.US_ASCII));
      out.writeBytes(json.getBytes(StandardCharsets.UTF_8));
      out.write('\n');
    }
    return out.toByteArray();
  }

  private static String checksum(String json) {
    var crc = new CRC32C();
    crc.update(json.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }
}
