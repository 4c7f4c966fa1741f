package io.holdfast.election.internal.partition;

import io.holdfast.election.Partitions.Owner;
import io.holdfast.election.internal.partition.Notes.Note;
import io.holdfast.election.internal.partition.Trouble.Cause;
import io.holdfast.kv.Entry;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the trouble of one set's partitions in its tickets and its workers' notes. Immutable. */
final class Diagnosis {
  private static final Duration LONG = Duration.ofSeconds(30);

  private static final String STUCK = "its task on %s does not stop";

  private record Subject(String member, String partition) {}

  private final Instant longAgo;
  private final Set<String> longAwaitedLocks = new HashSet<>();
  private final Map<Subject, Note> notes = new HashMap<>();

  Diagnosis(List<Entry> entries, List<Notes> workers, Instant now) {
    this.longAgo = now.minus(LONG);
    for (Entry entry : entries) {
      if (LockKeys.isTicket(entry.key()) && entry.created().isBefore(longAgo)) {
        longAwaitedLocks.add(LockKeys.name(entry.key()));
      }
    }
    for (Notes worker : workers) {
      worker
          .all()
          .forEach(note -> notes.putIfAbsent(new Subject(worker.member(), note.partition()), note));
    }
  }

  /**
   * Examines a partition that has an owner.
   *
   * @param movingLock the name of its mutex if it is outside the owner's share, or else null
   */
  @Nullable Trouble of(String partition, Owner owner, @Nullable String movingLock) {
    Note note = notes.get(new Subject(owner.member(), partition));
    if (note == null) {
      // The ticket exposes an owner whose release writes no notes, or none while it closes.
      return longAwaitedLocks.contains(movingLock) ? trouble(Cause.STUCK, STUCK, owner, "") : null;
    }
    return switch (note.kind()) {
      case OVERDUE -> trouble(Cause.STUCK, STUCK, owner, "");
      case FAILED, RETRYING ->
          trouble(Cause.FAILING, "its task on %s keeps failing", owner, note.detail());
      case SLOW -> trouble(Cause.STALLED, "its call on %s has not returned", owner, "");
      case STARVED ->
          trouble(Cause.STALLED, "other calls on %s have long kept it from its turn", owner, "");
      default -> null;
    };
  }

  /** Examines the partitions of a share that is reserved while other workers run. */
  @Nullable Trouble of(String member, PartitionList share) {
    Instant until = share.reservedUntil();
    if (until == null || until.minus(share.restartDelay()).isAfter(longAgo)) {
      return null;
    }
    return new Trouble(
        Cause.STALLED,
        "it waits for %s to restart, until %s"
            .formatted(member, until.truncatedTo(ChronoUnit.SECONDS)));
  }

  private static Trouble trouble(Cause cause, String clause, Owner owner, String error) {
    String reason = clause.replace("%s", owner.member() + " (" + owner.label() + ")");
    return new Trouble(cause, error.isEmpty() ? reason : reason + ": " + error);
  }
}
