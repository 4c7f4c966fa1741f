package io.holdfast.election.internal.partition;

import io.holdfast.kv.Bytes;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a worker tells the planner and operators about partitions that are in trouble. Immutable.
 * See {@code docs/contributing/lock-protocol.md}.
 */
public record Notes(String set, String member, List<Note> all) {
  /** The group whose members have the notes of all sets as their values. */
  static final String GROUP = "partitions/notes";

  static final int MAX_DETAIL_LENGTH = 500;

  private static final String VERSION = "notes/1";
  private static final int MAX_DETAILED_BYTES = 64 << 10;
  private static final int MAX_BYTES = 768 << 10;

  /** The kinds, most important first. Their names are stored. */
  public enum Kind {
    /** The task ignores the request to stop. */
    OVERDUE,
    /** The task has kept failing on this worker, which may no longer own the partition. */
    FAILED,
    /** A call has been running for a long time. */
    SLOW,
    /** A call has been waiting for a long time, because the others fill the pool. */
    STARVED,
    /** The last few calls have failed. */
    RETRYING,
    /** The partition has left this worker's share, but no successor has queued for it. */
    KEPT
  }

  /** A note on one partition. The detail may be empty. */
  public record Note(Kind kind, String partition, String detail) {}

  public Notes {
    all =
        all.stream()
            .sorted(Comparator.comparing(Note::kind).thenComparing(Note::partition))
            .toList();
  }

  /** Stores the first notes that fit in one message, and details for the first few hundred. */
  Bytes write() {
    var text = new StringBuilder(VERSION + ' ' + set + ' ' + LockKeys.encode(member) + '\n');
    for (Note note : all) {
      String detail = text.length() < MAX_DETAILED_BYTES ? LockKeys.encode(note.detail) : "";
      String line = note.kind + " " + LockKeys.encode(note.partition) + ' ' + detail + '\n';
      if (text.length() + line.length() > MAX_BYTES) {
        break;
      }
      text.append(line);
    }
    return Gzip.write(text);
  }

  /** Parses notes, or returns null for any other value. Ignores unknown kinds and fields. */
  static @Nullable Notes read(Bytes value) {
    List<String> lines = Gzip.read(value, MAX_BYTES);
    String[] header = lines.isEmpty() ? new String[0] : lines.get(0).split(" ", -1);
    if (header.length < 3 || !header[0].equals(VERSION)) {
      return null;
    }
    var all = new ArrayList<Note>();
    for (String line : lines.subList(1, lines.size())) {
      String[] fields = line.split(" ", -1);
      for (Kind kind : Kind.values()) {
        if (fields.length >= 3 && kind.name().equals(fields[0])) {
          all.add(new Note(kind, LockKeys.decode(fields[1]), LockKeys.decode(fields[2])));
        }
      }
    }
    return new Notes(header[1], LockKeys.decode(header[2]), all);
  }

  List<String> partitions(Kind kind) {
    return all.stream().filter(note -> note.kind == kind).map(Note::partition).toList();
  }
}
