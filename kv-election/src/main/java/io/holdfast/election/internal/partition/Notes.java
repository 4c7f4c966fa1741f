package io.holdfast.election.internal.partition;

import static java.util.Comparator.comparing;

import io.holdfast.kv.Bytes;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a worker tells the planner and operators about its trouble. Immutable. See {@code
 * docs/contributing/lock-protocol.md}.
 */
public record Notes(String set, String member, List<Note> all) {
  /** The group whose members have the notes of all sets as their values. */
  static final String GROUP = "partitions/notes";

  private static final int MAX_DETAIL_LENGTH = 500;

  private static final String VERSION = "notes/1";
  private static final int MAX_DETAILED_BYTES = 64 << 10;
  static final int MAX_BYTES = 768 << 10;

  /** The kinds, most important first. Their names are stored. */
  public enum Kind {
    /** The planner withholds partitions from the worker that the detail describes. */
    SITTING_OUT,
    /** The last call of each partition has failed. Further failures change the detail. */
    ALL_FAILING,
    /** No call of this worker has succeeded recently. */
    NO_SUCCESS,
    /** The task ignores the request to stop. */
    OVERDUE,
    /**
     * As {@link #RETRYING}, but the worker may no longer own the partition. Only 0.5.0 writes it.
     */
    FAILED,
    /** A success is overdue, and a call is running. */
    SLOW,
    /** A success is overdue, because other calls fill the pool. */
    STARVED,
    /** The task keeps failing. */
    RETRYING,
    /** The task has been asked to stop, and is within its grace period. */
    STOPPING,
    /** The partition has left this worker's share, but no successor has queued for it. */
    KEPT,
    /** The task works, but has recently waited long for a pool that also runs failing calls. */
    DELAYED
  }

  /** A note on one partition, or on a worker if the partition is empty. The detail may be empty. */
  public record Note(Kind kind, String partition, String detail) {
    public Note {
      detail = detail.substring(0, Math.min(detail.length(), MAX_DETAIL_LENGTH));
    }
  }

  public Notes {
    all = all.stream().sorted(comparing(Note::kind).thenComparing(Note::partition)).toList();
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

  Stream<Note> of(Kind... kinds) {
    List<Kind> wanted = List.of(kinds);
    return all.stream().filter(note -> wanted.contains(note.kind));
  }
}
