package io.holdfast.election.internal.partition;

import static java.time.temporal.ChronoUnit.SECONDS;

import io.holdfast.election.Partitions.Owner;
import io.holdfast.election.internal.partition.Notes.Note;
import io.holdfast.election.internal.partition.PartitionReport.Row;
import io.holdfast.election.internal.partition.PartitionReport.State;
import io.holdfast.election.internal.partition.Trouble.Cause;
import io.holdfast.kv.Entry;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the condition of one set in its entries and its workers' notes. Not thread-safe. */
final class Diagnosis {
  private static final Duration LONG = Duration.ofSeconds(30);

  /** Allows for a hand-over. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  private static final int NOTABLE_RESTARTS = 3;

  private final Instant now;
  private final List<Entry> entries = new ArrayList<>();
  private final Set<String> longAwaitedLocks = new HashSet<>();
  private final List<String> workers = new ArrayList<>();

  /** The most important note for each member and partition. */
  private final Map<List<String>, Note> notes = new HashMap<>();

  Diagnosis(Instant now) {
    this.now = now;
  }

  /** Adds an entry of the set, with its notes if it has any. */
  void add(Entry entry, @Nullable Notes worker) {
    entries.add(entry);
    if (worker != null) {
      worker
          .all()
          .forEach(note -> notes.putIfAbsent(List.of(worker.member(), note.partition()), note));
      worker.of(Notes.Kind.SITTING_OUT).forEach(note -> workers.add(note.detail()));
      var delayed = worker.of(Notes.Kind.DELAYED).map(Note::partition).toList();
      if (!delayed.isEmpty()) {
        workers.add(
            "%s has failing calls; its full pool recently kept each of %s partitions from its turn: %s"
                .formatted(worker.member(), delayed.size(), String.join(", ", delayed)));
      }
    } else if (LockKeys.isTicket(entry.key()) && entry.created().isBefore(now.minus(LONG))) {
      longAwaitedLocks.add(LockKeys.name(entry.key()));
    }
  }

  /** Returns no report if none of the entries is a share, and no worker is troubled. Call once. */
  Optional<PartitionReport> report(String bucket, PartitionKeys keys) {
    String planner = LockKeys.of(keys.set()).lock();
    boolean hasWorker = entries.stream().anyMatch(entry -> entry.key().equals(planner));
    var rows = new TreeMap<String, Row>();
    boolean hasShare = false;
    for (Entry plan : entries) {
      var share =
          plan.key().startsWith(keys.planPrefix()) ? PartitionList.read(plan.value()) : null;
      if (share != null) {
        hasShare = true;
        addShare(rows, keys.memberOf(plan.key()), share, hasWorker ? plan.created() : null);
      }
    }
    for (var owned : PartitionReport.owners(keys, entries).entrySet()) {
      String name = owned.getKey();
      String assignee = rows.containsKey(name) ? rows.get(name).assignee() : "";
      rows.put(name, owned(name, assignee, owned.getValue(), keys.lockPrefix() + name));
    }
    var report =
        new PartitionReport(
            bucket, keys.set(), hasWorker, List.copyOf(rows.values()), List.copyOf(workers));
    return hasShare || !workers.isEmpty() ? Optional.of(report) : Optional.empty();
  }

  /**
   * Adds the rows of a share as if its partitions had no owner.
   *
   * @param planned when the share was written, or null if no worker runs
   */
  private void addShare(
      Map<String, Row> rows, String member, PartitionList share, @Nullable Instant planned) {
    if (share.restarts() >= NOTABLE_RESTARTS
        && now.isBefore(share.started().plus(PartitionList.SHORT_LIFE))) {
      workers.add("%s keeps restarting: %s times in a row".formatted(member, share.restarts()));
    }
    State state =
        planned != null && planned.plus(GRACE).isAfter(now) ? State.MOVING : State.UNOWNED;
    Trouble waiting = null;
    Instant until = share.reservedUntil();
    if (until != null && until.isAfter(now)) {
      state = State.RESERVED;
      if (planned != null && !until.minus(share.restartDelay()).isAfter(now.minus(LONG))) {

        waiting =
            new Trouble(
                Cause.STALLED,
                "it waits for %s to restart, until %s"
                    .formatted(member, until.truncatedTo(SECONDS)));
      }
    }
    for (String name : share.partitions()) {
      rows.put(name, new Row(name, state, member, null, waiting));
    }
  }

  private Row owned(String name, String assignee, Owner owner, String lock) {
    boolean moving = !owner.member().equals(assignee);
    Note note = notes.get(List.of(owner.member(), name));
    if (note == null && moving && longAwaitedLocks.contains(lock)) {
      // The ticket exposes an owner whose release writes no notes, or none while it closes.
      note = new Note(Notes.Kind.OVERDUE, name, "");
    }
    Trouble trouble =
        note == null ? null : trouble(note, owner.member() + " (" + owner.label() + ")");
    return new Row(name, moving ? State.MOVING : State.OWNED, assignee, owner, trouble);
  }

  private static @Nullable Trouble trouble(Note note, String owner) {
    String error = note.detail().isEmpty() ? "" : ": " + note.detail();
    return switch (note.kind()) {
      case OVERDUE -> new Trouble(Cause.STUCK, "its task on " + owner + " does not stop");
      case FAILED, RETRYING ->
          new Trouble(Cause.FAILING, "its task on " + owner + " keeps failing" + error);
      case SLOW -> new Trouble(Cause.STALLED, "its call on " + owner + " has not returned");
      case STARVED ->
          new Trouble(
              Cause.STALLED, "other calls on " + owner + " have long kept it from its turn");
      default -> null;
    };
  }
}
