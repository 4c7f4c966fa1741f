package io.holdfast.election.internal.partition;

import io.holdfast.election.Partitions.Owner;
import io.holdfast.kv.Entry;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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
 * @param partitions the assigned or owned partitions, sorted by name
 */
public record PartitionReport(String bucket, String set, boolean hasWorker, List<Row> partitions) {
  /** Matches the shares of all sets. */
  public static final String PLANS = PartitionKeys.PLAN_PREFIX + "*.*";

  /** Matches the mutexes of all partitions and planners. */
  public static final String LOCKS = "lock.*";

  public static final List<String> FILTERS = List.of(PLANS, LOCKS);

  /** Allows for a hand-over. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /** The condition of a partition. */
  public enum State {
    OWNED,
    /** The former owner's task has not returned, or the new owner has not acquired it yet. */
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
   */
  public record Row(String name, State state, String assignee, @Nullable Owner owner) {}

  /**
   * Reports the sets among live entries that include {@link #PLANS} and {@link #LOCKS}, by name.
   */
  public static List<PartitionReport> of(String bucket, List<Entry> entries, Instant now) {
    var plans = new TreeMap<String, List<Entry>>();
    for (Entry entry : entries) {
      String[] tokens = entry.key().split("\\.", -1);
      if (tokens.length == 3 && entry.key().startsWith(PartitionKeys.PLAN_PREFIX)) {
        String set = LockKeys.decode(tokens[1]);
        if (PartitionKeys.isName(set)
            && entry.key().startsWith(PartitionKeys.of(set).planPrefix())
            && PartitionList.read(entry.value()) != null) {
          plans.computeIfAbsent(set, name -> new ArrayList<>()).add(entry);
        }
      }
    }
    return plans.entrySet().stream()
        .map(set -> of(bucket, PartitionKeys.of(set.getKey()), set.getValue(), entries, now))
        .toList();
  }

  private static PartitionReport of(
      String bucket, PartitionKeys keys, List<Entry> plans, List<Entry> entries, Instant now) {
    var owners = owners(keys, entries);
    var rows = new TreeMap<String, Row>();
    owners.forEach((name, owner) -> rows.put(name, new Row(name, State.MOVING, "", owner)));
    String planner = LockKeys.of(keys.set()).lock();
    boolean hasWorker = entries.stream().anyMatch(entry -> entry.key().equals(planner));
    for (Entry plan : plans) {
      String member = keys.memberOf(plan.key());
      var share = Optional.ofNullable(PartitionList.read(plan.value())).orElseThrow();
      State vacant = vacant(share, hasWorker && plan.created().plus(GRACE).isAfter(now), now);
      for (String name : share.partitions()) {
        Owner owner = owners.get(name);
        State owned = owner != null && owner.member().equals(member) ? State.OWNED : State.MOVING;
        rows.put(name, new Row(name, owner == null ? vacant : owned, member, owner));
      }
    }
    return new PartitionReport(bucket, keys.set(), hasWorker, List.copyOf(rows.values()));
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
