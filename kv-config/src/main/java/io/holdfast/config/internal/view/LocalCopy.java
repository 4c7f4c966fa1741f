package io.holdfast.config.internal.view;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.config.internal.snapshot.StoredOrder;
import io.holdfast.config.internal.snapshot.StoredValue;
import io.holdfast.config.internal.view.ConfigPersistence.Saved;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.DamagedException;
import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.kv.internal.logging.Log;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file with the last known configuration, for starting while the store is unreachable. It is
 * replaced atomically and durably, has a checksum, and is readable only by its owner. Its
 * modification time is when the store last confirmed the contents.
 *
 * <p>Failures are only logged, because a view works without the file. Not thread-safe.
 */
final class LocalCopy {
  /** "HFC" followed by the format version. */
  private static final int MAGIC = 0x48464303;

  /** Version 2 lacks the order of the keys. */
  private static final int MAGIC_2 = 0x48464302;

  private static final Log log = Log.of(LocalCopy.class);

  private final Path file;
  private final String bucket;
  private final List<String> filters;

  /** The file's current contents, or null if unknown. */
  private @Nullable Saved written;

  private boolean failing;

  LocalCopy(Path file, String bucket, List<String> filters) {
    this.file = file.toAbsolutePath();
    this.bucket = bucket;
    this.filters = filters;
  }

  /** Reads the file. Returns empty if it is missing, damaged or belongs to another view. */
  Optional<Saved> read() {
    try {
      var found = decode(Files.readAllBytes(file), Files.getLastModifiedTime(file).toInstant());
      written = found;
      return Optional.of(found);
    } catch (NoSuchFileException firstStart) {
      return Optional.empty();
    } catch (IOException | RuntimeException e) {
      log.warn("Ignoring unusable local copy {}, which will be replaced: {}", file, e.toString());
      return Optional.empty();
    }
  }

  /** Saves {@code now}. If the values are unchanged, only the modification time is updated. */
  void save(Saved now) {
    var before = written;
    written = null;
    try {
      if (before != null && isSame(before, now) && Files.exists(file)) {
        Files.setLastModifiedTime(file, FileTime.from(now.confirmed()));
      } else {
        DurableFile.replace(file, encode(now), now.confirmed());
      }
      written = now;
      failing = false;
    } catch (IOException | RuntimeException e) {
      if (!failing) {
        log.warn(
            "Cannot write local copy {}; a restart during an outage would find outdated"
                + " values or none",
            file,
            e);
      }
      failing = true;
    }
  }

  private static boolean isSame(Saved one, Saved other) {
    return Snapshots.isSame(one.known(), other.known())
        && Snapshots.items(one.accepted()).equals(Snapshots.items(other.accepted()));
  }

  private byte[] encode(Saved now) {
    var out = new BinaryWriter(1024);
    out.fixed32(MAGIC);
    out.string(bucket);
    out.list(filters, out::string);
    write(now.known(), out);
    write(now.accepted(), out);
    out.list(Snapshots.positioned(now.known()), out::string);
    out.fixed32(checksum(out.toArray(), out.size()));
    return out.toArray();
  }

  private static void write(ConfigSnapshot snapshot, BinaryWriter out) {
    out.varint(snapshot.revision());
    out.list(
        Snapshots.items(snapshot).entrySet(),
        item -> {
          out.string(item.getKey());
          out.varint(item.getValue().revision());
          out.bytes(item.getValue().value());
        });
  }

  private Saved decode(byte[] data, Instant confirmed) {
    int body = data.length - Integer.BYTES;
    if (body < 0 || ByteBuffer.wrap(data).getInt(body) != checksum(data, body)) {
      throw new DamagedException("checksum mismatch");
    }
    var in = new BinaryReader("local copy", ByteBuffer.wrap(data, 0, body));
    int magic = in.fixed32();
    if (magic != MAGIC && magic != MAGIC_2) {
      throw new DamagedException("unsupported format version");
    }
    String of = in.string();
    List<String> with = in.list(in::string);
    if (!of.equals(bucket) || !with.equals(filters)) {
      throw new DamagedException(
          "the file belongs to a view of bucket '"
              + of
              + "' with keys "
              + with
              + "; give each view its own file");
    }
    ConfigSnapshot known = snapshot(in);
    ConfigSnapshot accepted = snapshot(in);
    List<String> positioned = magic == MAGIC_2 ? List.of() : in.list(in::string);
    in.end();
    return new Saved(
        Snapshots.create(known.revision(), Snapshots.items(known), StoredOrder.of(positioned), 0),
        accepted,
        confirmed);
  }

  private static ConfigSnapshot snapshot(BinaryReader in) {
    long revision = in.unsigned();
    var items = new TreeMap<String, StoredValue>();
    for (var item : in.list(() -> item(in))) {
      items.put(item.key, item.value);
    }
    return Snapshots.create(revision, items);
  }

  private record Keyed(String key, StoredValue value) {}

  private static Keyed item(BinaryReader in) {
    String key = in.string();
    long revision = in.unsigned();
    Bytes value = in.bytes();
    return new Keyed(key, new StoredValue(revision, value));
  }

  private static int checksum(byte[] data, int length) {
    var sum = new CRC32C();
    sum.update(data, 0, length);
    return (int) sum.getValue();
  }
}
