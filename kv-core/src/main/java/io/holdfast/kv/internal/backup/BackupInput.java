package io.holdfast.kv.internal.backup;

import io.holdfast.kv.DamagedException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/**
 * Streams the snapshot in a {@link BackupFormat} file, verifying each chunk before use. Invalid
 * content throws {@link DamagedException}. Not thread-safe.
 */
public final class BackupInput extends InputStream {
  private final Path file;
  private final DataInputStream in;
  private final LongConsumer progress;
  private final CRC32C checksum = new CRC32C();
  private final byte[] data = new byte[BackupFormat.CHUNK_BYTES];
  private final ByteBuffer chunk = ByteBuffer.wrap(data).limit(0);
  private long position;
  private boolean ended;

  /** Opens a file. {@code progress} receives the number of bytes verified so far. */
  public BackupInput(Path file, LongConsumer progress) throws IOException {
    this.file = file;
    this.progress = progress;
    this.in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)));
  }

  @Override
  public int read() throws IOException {
    return fill() ? chunk.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, chunk.remaining());
    chunk.get(into, offset, count);
    return count;
  }

  /** Verifies the rest of the file. */
  public void verify() throws IOException {
    while (fill()) {
      chunk.limit(0);
    }
  }

  private boolean fill() throws IOException {
    try {
      if (position == 0) {
        readHeader();
      }
      if (!chunk.hasRemaining() && !ended) {
        readChunk();
      }
      return !ended;
    } catch (EOFException e) {
      throw new DamagedException(
          "backup %s is truncated after byte %s: use another copy".formatted(file, position), e);
    }
  }

  private void readHeader() throws IOException {
    if (in.readLong() != BackupFormat.MAGIC) {
      throw new DamagedException(
          file + " is not a Holdfast backup: use a file from 'holdfast backup'");
    }
    int version = in.readInt();
    if (version > BackupFormat.VERSION) {
      throw new DamagedException(
          "backup %s has format version %s, this release reads up to %s: use a newer release"
              .formatted(file, version, BackupFormat.VERSION));
    }
    if (version < 1) {
      throw damaged("invalid version");
    }
    position = Long.BYTES + Integer.BYTES;
  }

  private void readChunk() throws IOException {
    int length = in.readInt();
    if (length < 0 || length > chunk.capacity()) {
      throw damaged("invalid chunk length");
    }
    in.readFully(data, 0, length);
    checksum.update(data, 0, length);
    if (in.readInt() != (int) checksum.getValue()) {
      throw damaged("checksum mismatch");
    }
    chunk.position(0).limit(length);
    position += length + 2L * Integer.BYTES;
    ended = length == 0;
    if (ended && in.read() >= 0) {
      throw damaged("data after the end");
    }
    progress.accept(position);
  }

  private DamagedException damaged(String problem) {
    return new DamagedException(
        "backup %s is damaged at byte %s (%s): use another copy"
            .formatted(file, position, problem));
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
