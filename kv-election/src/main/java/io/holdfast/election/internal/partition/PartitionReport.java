package io.holdfast.election.internal.partition;

import io.holdfast.election.Partitions.Owner;
import io.holdfast.kv.Entry;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.internal.protocol.GroupKeys;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a set, derived from its bucket alone, for operators. Immutable.
 *
 * @param hasWorker whether a worker is the set's planner
 * @param partitions the assigned or owned partitions, sorted by name; none for spread jobs
 * @param troubledWorkers a clause on each worker that sits out or keeps restarting; it contains
 *     users' text, which may include secrets
 */
public record PartitionReport(
    String bucket,
    String set,
    boolean hasWorker,
    List<Row> partitions,
    List<String> troubledWorkers) {
  /** Matches the shares of all sets. */
  public static final String PLANS = PartitionKeys.PLAN_PREFIX + "*.*";

  /** Matches the mutexes of all partitions and planners. */
  public static final String LOCKS = "lock.*";

  /** Matches the tickets of their successors. */
  public static final String TICKETS = "queue.*.*.*";

  /** Matches the notes of all workers. */
  public static final String NOTES = GroupKeys.of(Notes.GROUP).filter();

  public static final List<String> FILTERS = List.of(PLANS, LOCKS, TICKETS, NOTES);

  /** Allows for a hand-over. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  private static final int NOTABLE_RESTARTS = 3;

  /** The condition of a partition. */
  public enum State {
    OWNED,
    /** The former owner's task has not returned, or the new owner has not queued for it yet. */
    MOVING,
    /** It waits for a named worker to return. */
    RESERVED,
    UNOWNED;

    /** Returns the name in JSON. */
    public String id() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * One partition.
   *
   * @param assignee the member whose share has it, or empty if it is being removed
   * @param trouble why its work does not run although it has an owner or is reserved, or null
   */
  public record Row(
      String name,
      State state,
      String assignee,
      @Nullable Owner owner,
      @Nullable Trouble trouble) {}

  /** Reports the sets among live entries that include those of {@link #FILTERS}, by name. */
  public static List<PartitionReport> of(String bucket, List<Entry> entries, Instant now) {
    var bySet = new TreeMap<String, List<Entry>>();
    var notes = new HashMap<String, List<Notes>>();
    String notesPrefix = GroupKeys.of(Notes.GROUP).prefix();
    for (Entry entry : entries) {
      Notes read = entry.key().startsWith(notesPrefix) ? Notes.read(entry.value()) : null;
      if (read != null) {
        notes.computeIfAbsent(read.set(), set -> new ArrayList<>()).add(read);
        bySet.putIfAbsent(read.set(), new ArrayList<>());
      } else if (entry.key().startsWith(PartitionKeys.PLAN_PREFIX)) {
        bySet.computeIfAbsent(LockKeys.name(entry.key()), set -> new ArrayList<>()).add(entry);
      }
    }
    bySet.keySet().removeIf(set -> !PartitionKeys.isName(set));
    for (Entry entry : bySet.isEmpty() ? List.<Entry>of() : entries) {
      if (LockKeys.isLock(entry.key()) || LockKeys.isTicket(entry.key())) {
        List<Entry> ofSet = bySet.get(LockKeys.name(entry.key()).split("/", 2)[0]);
        if (ofSet != null) {
          ofSet.add(entry);
        }
      }
    }
    return bySet.entrySet().stream()
        .flatMap(
            set ->
                of(
                    bucket,
                    PartitionKeys.of(set.getKey()),
                    set.getValue(),
                    notes.getOrDefault(set.getKey(), List.of()),
                    now)
                    .stream())
        .toList();
  }

  /** Returns no report if none of the entries is a share, and no worker sits out. */
  private static Optional<PartitionReport> of(
      String bucket, PartitionKeys keys, List<Entry> entries, List<Notes> notes, Instant now) {
    var diagnosis = new Diagnosis(entries, notes, now);
    var workers = new ArrayList<String>();
    notes.forEach(
        all -> all.of(Notes.Kind.SITTING_OUT).forEach(note -> workers.add(note.detail())));
    var owners = owners(keys, entries);
    var rows = new TreeMap<String, Row>();
    String planner = LockKeys.of(keys.set()).lock();
    boolean hasWorker = entries.stream().anyMatch(entry -> entry.key().equals(planner));
    boolean hasShare = false;
    for (Entry plan : entries) {
      var share =
          plan.key().startsWith(keys.planPrefix()) ? PartitionList.read(plan.value()) : null;
      if (share == null) {
        continue;
      }
      hasShare = true;
      String member = keys.memberOf(plan.key());
      if (share.restarts() >= NOTABLE_RESTARTS
          && now.isBefore(share.started().plus(PartitionList.SHORT_LIFE))) {
        workers.add("%s keeps restarting: %d times in a row".formatted(member, share.restarts()));
      }
      State vacant = vacant(share, hasWorker && plan.created().plus(GRACE).isAfter(now), now);
      Trouble waiting = vacant == State.RESERVED && hasWorker ? diagnosis.of(member, share) : null;
      for (String name : share.partitions()) {
        Owner owner = owners.get(name);
        rows.put(
            name,
            owner == null
                ? new Row(name, vacant, member, null, waiting)
                : owned(keys, name, member, owner, diagnosis));
      }
    }
    owners.forEach(
        (name, owner) ->
            rows.computeIfAbsent(name, key -> owned(keys, name, "", owner, diagnosis)));
    var report =
        new PartitionReport(
            bucket, keys.set(), hasWorker, List.copyOf(rows.values()), List.copyOf(workers));
    return hasShare || !workers.isEmpty() ? Optional.of(report) : Optional.empty();
  }

  private static Row owned(
      PartitionKeys keys, String name, String assignee, Owner owner, Diagnosis diagnosis) {
    boolean moving = !owner.member().equals(assignee);
    Trouble trouble = diagnosis.of(name, owner, moving ? keys.lockPrefix() + name : null);
    return new Row(name, moving ? State.MOVING : State.OWNED, assignee, owner, trouble);
  }

  private static State vacant(PartitionList share, boolean recent, Instant now) {
    if (share.reservedUntil() != null && share.reservedUntil().isAfter(now)) {
      return State.RESERVED;
    }
    return recent ? State.MOVING : State.UNOWNED;
  }

  static Map<String, Owner> owners(PartitionKeys keys, List<Entry> entries) {
    var owners = new TreeMap<String, Owner>();
    for (Entry entry : entries) {
      String lock = LockKeys.isLock(entry.key()) ? LockKeys.name(entry.key()) : "";
      if (lock.startsWith(keys.lockPrefix())) {
        owner(LockRecord.holder(entry))
            .ifPresent(owner -> owners.put(lock.substring(keys.lockPrefix().length()), owner));
      }
    }
    return Collections.unmodifiableMap(owners);
  }

  /** A foreign entry blocks the partition but is not an owner. */
  static Optional<Owner> owner(LockStatus.Holder holder) {
    return holder.grip() == LockStatus.Grip.HELD
        ? Optional.of(new Owner(holder.value().utf8(), holder.owner(), holder.token()))
        : Optional.empty();
  }

  /** Returns the names of the partitions in a state. */
  public List<String> in(State state) {
    return partitions.stream().filter(row -> row.state() == state).map(Row::name).toList();
  }
}
