package io.holdfast.election.internal.partition;

import io.holdfast.kv.Bytes;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of what a member knows, and of its share. Immutable.
 *
 * @param restartDelay how long the member's share is kept after it has left
 * @param reservedUntil when the share of a member that has left is given to others, or null
 * @param started when the member's worker started, or the epoch if 0.5.0 or earlier wrote the list
 * @param restarts in a share, how often in a row the member has restarted soon after a start
 */
record PartitionList(
    Set<String> partitions,
    Duration restartDelay,
    @Nullable Instant reservedUntil,
    Instant started,
    int restarts) {
  static final PartitionList EMPTY =
      new PartitionList(Set.of(), Duration.ZERO, null, Instant.EPOCH, 0);

  /** Starts that are closer together count as a restart loop. */
  static final Duration SHORT_LIFE = Duration.ofMinutes(2);

  /** Bounds the escaped names, so that a list fits in one message. */
  static final int MAX_BYTES = 512 << 10;

  static final Duration MAX_RESTART_DELAY = Duration.ofDays(1);

  private static final String VERSION = "partitions/1";
  private static final int MAX_HEADER_BYTES = 256;

  /** Returns this share, reserved for a member that leaves now. */
  PartitionList reservedFrom(Instant now) {
    return with(partitions, now.truncatedTo(ChronoUnit.MILLIS).plus(restartDelay));
  }

  PartitionList with(Set<String> names, @Nullable Instant until) {
    return new PartitionList(names, restartDelay, until, started, restarts);
  }

  /** Returns the next share of this member. The count is stored, because planners restart too. */
  PartitionList share(Set<String> names, PartitionList previous) {
    boolean soon = started.isBefore(previous.started.plus(SHORT_LIFE));
    int count = previous.restarts + (started.equals(previous.started) ? 0 : 1);
    return new PartitionList(names, restartDelay, null, started, soon ? count : 0);
  }

  Bytes write() {
    var text = new StringBuilder(VERSION);
    text.append(' ').append(restartDelay.toMillis());
    text.append(' ').append(reservedUntil == null ? 0 : reservedUntil.toEpochMilli());
    text.append(' ').append(started.toEpochMilli()).append(' ').append(restarts).append('\n');
    new TreeSet<>(partitions).forEach(name -> text.append(LockKeys.encode(name)).append('\n'));
    return Gzip.write(text);
  }

  /** Parses a list, or returns null for any other value. Ignores further fields in the header. */
  static @Nullable PartitionList read(Bytes value) {
    var lines = Gzip.read(value, MAX_BYTES + MAX_HEADER_BYTES);
    String[] header = lines.isEmpty() ? new String[0] : lines.get(0).split(" ", -1);
    if (header.length < 3 || !header[0].equals(VERSION)) {
      return null;
    }
    try {
      long delay = Math.max(0, Math.min(Long.parseLong(header[1]), MAX_RESTART_DELAY.toMillis()));
      long until = Long.parseLong(header[2]);
      return new PartitionList(
          lines.stream()
              .skip(1)
              .filter(line -> !line.isEmpty())
              .map(LockKeys::decode)
              .collect(Collectors.toUnmodifiableSet()),
          Duration.ofMillis(delay),
          until == 0 ? null : Instant.ofEpochMilli(until),
          Instant.ofEpochMilli(header.length < 5 ? 0 : Long.parseLong(header[3])),
          header.length < 5 ? 0 : Integer.parseInt(header[4]));
    } catch (NumberFormatException foreign) {
      return null;
    }
  }
}
