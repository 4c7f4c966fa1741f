package io.holdfast.election.internal.partition;

import io.holdfast.election.Partitions.Owner;
import io.holdfast.kv.Entry;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.internal.protocol.GroupKeys;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import java.time.Instant;
import java.util.Collections;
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
 * @param troubledWorkers a clause on each worker that sits out, keeps restarting, or has delayed
 *     healthy partitions while others fail; it contains users' text, which may include secrets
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

  /**
   * Reports the sets among live entries that include those of {@link #FILTERS}, by name.
   *
   * @throws io.holdfast.kv.InvalidArgumentException if the shares and notes are too large in total
   */
  public static List<PartitionReport> of(String bucket, List<Entry> entries, Instant now) {
    var sets = new TreeMap<String, Diagnosis>();
    String notesPrefix = GroupKeys.of(Notes.GROUP).prefix();
    List<Entry> compressed =
        entries.stream()
            .filter(entry ->
                entry.key().startsWith(notesPrefix)
                    || entry.key().startsWith(PartitionKeys.PLAN_PREFIX))
            .toList();
    ReportSize.check(compressed);
    for (Entry entry : compressed) {
      Notes notes = entry.key().startsWith(notesPrefix) ? Notes.read(entry.value()) : null;
      if (notes != null || entry.key().startsWith(PartitionKeys.PLAN_PREFIX)) {
        String set = notes == null ? LockKeys.name(entry.key()) : notes.set();
        sets.computeIfAbsent(set, name -> new Diagnosis(now)).add(entry, notes);
      }
    }
    sets.keySet().removeIf(set -> !PartitionKeys.isName(set));
    for (Entry entry : sets.isEmpty() ? List.<Entry>of() : entries) {
      if (LockKeys.isLock(entry.key()) || LockKeys.isTicket(entry.key())) {
        Optional.ofNullable(sets.get(LockKeys.name(entry.key()).split("/", 2)[0]))
            .ifPresent(set -> set.add(entry, null));
      }
    }
    return sets.entrySet().stream()
        .flatMap(set -> set.getValue().report(bucket, PartitionKeys.of(set.getKey())).stream())
        .toList();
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
