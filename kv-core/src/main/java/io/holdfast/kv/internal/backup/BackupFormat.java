package io.holdfast.kv.internal.backup;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32C;

/**
 * Writes backups: a magic number (8 bytes) and a version (4), then a state snapshot in chunks. A
 * chunk is its length (4), its data, and the CRC32C of all data so far (4). An empty chunk ends the
 * file. Numbers are big-endian.
 */
public final class BackupFormat {
  /** "holdback" in ASCII. */
  static final long MAGIC = 0x686F6C64_6261636BL;

  static final int VERSION = 1;
  static final int CHUNK_BYTES = 128 << 10;

  /** The source of the state snapshot. */
  @FunctionalInterface
  public interface Content {
    /** Writes the snapshot and leaves {@code out} open. */
    void writeTo(OutputStream out) throws IOException;
  }

  private BackupFormat() {}

  /** Writes a complete backup and leaves {@code sink} open. */
  public static void write(Content state, OutputStream sink) throws IOException {
    var out = new DataOutputStream(sink);
    out.writeLong(MAGIC);
    out.writeInt(VERSION);
    var checksum = new CRC32C();
    var chunks =
        new ChunkedOutput(CHUNK_BYTES, (data, length) -> writeChunk(out, checksum, data, length));
    state.writeTo(chunks);
    chunks.finish();
    out.flush();
  }

  private static void writeChunk(DataOutputStream out, CRC32C checksum, byte[] data, int length)
      throws IOException {
    checksum.update(data, 0, length);
    out.writeInt(length);
    out.write(data, 0, length);
    out.writeInt((int) checksum.getValue());
  }
}
