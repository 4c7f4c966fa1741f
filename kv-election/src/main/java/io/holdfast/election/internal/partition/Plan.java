package io.holdfast.election.internal.partition;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The stored shares and the live members at one time, and the shares that follow from them.
 *
 * @param members what each live member knows
 */
record Plan(Map<String, PartitionList> shares, Map<String, PartitionList> members, Instant now) {
  /** Returns the shares of the members that have left and may still return. */
  Map<String, PartitionList> reserved() {
    var reserved = new TreeMap<String, PartitionList>();
    shares.forEach(
        (member, share) -> {
          Instant latest = now.truncatedTo(ChronoUnit.MILLIS).plus(share.restartDelay());
          Instant stored = share.reservedUntil();
          // An earlier planner's clock may have been ahead.
          Instant until = stored == null || stored.isAfter(latest) ? latest : stored;
          if (!members.containsKey(member) && until.isAfter(now)) {
            reserved.put(
                member, new PartitionList(share.partitions(), share.restartDelay(), until));
          }
        });
    return reserved;
  }

  /** Returns when the first reservation ends. */
  Optional<Instant> nextExpiry() {
    return reserved().values().stream()
        .map(share -> Objects.requireNonNull(share.reservedUntil()))
        .min(Instant::compareTo);
  }

  /**
   * Returns whether more changes are likely, because members are joining or do not know the same
   * partitions yet. The partitions of a member that has left do not wait, unless all are new.
   */
  boolean mayWait() {
    var reserved = reserved();
    boolean left =
        shares.keySet().stream()
            .anyMatch(id -> !members.containsKey(id) && !reserved.containsKey(id));
    if (left) {
      return members.keySet().stream().noneMatch(shares::containsKey);
    }
    var known = members.values().stream().map(PartitionList::partitions).toList();
    return !shares.keySet().containsAll(members.keySet())
        || known.stream().anyMatch(partitions -> !partitions.equals(known.get(0)));
  }

  /** Returns the stored shares with their reservations brought up to date. */
  Map<String, PartitionList> unchanged() {
    var next = new TreeMap<>(shares);
    next.putAll(reserved());
    return next;
  }

  /** Returns even shares of all partitions that are not reserved, and the reserved shares. */
  Map<String, PartitionList> balanced() {
    var next = reserved();
    var known = partitionsOf(members);
    var partitions = new HashSet<String>();
    Set<Set<String>> distinct = Collections.newSetFromMap(new IdentityHashMap<>());
    known.values().stream().filter(distinct::add).forEach(partitions::addAll);
    next.values().forEach(share -> share.partitions().forEach(partitions::remove));
    var assigned = Assignment.of(partitions, known, partitionsOf(shares));
    members.forEach(
        (id, member) ->
            next.put(
                id,
                new PartitionList(
                    assigned.getOrDefault(id, Set.of()), member.restartDelay(), null)));
    return next;
  }

  private static Map<String, Set<String>> partitionsOf(Map<String, PartitionList> lists) {
    var partitions = new HashMap<String, Set<String>>();
    lists.forEach((member, list) -> partitions.put(member, list.partitions()));
    return partitions;
  }
}
