package io.holdfast.election.internal.partition;

import java.time.Instant;
import java.util.Collection;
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
          PartitionList latest = share.reservedFrom(now);
          Instant stored = share.reservedUntil();
          // An earlier planner's clock may have been ahead.
          var kept = stored == null || stored.isAfter(latest.reservedUntil()) ? latest : share;
          if (!members.containsKey(member) && now.isBefore(kept.reservedUntil())) {
            reserved.put(member, kept);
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

  /**
   * Returns even shares of all partitions that are not reserved, and the reserved shares.
   *
   * @param notes the notes of the set's workers
   */
  Map<String, PartitionList> balanced(String set, Collection<Notes> notes, Detours detours) {
    var next = reserved();
    var known = partitionsOf(members);
    var partitions = new HashSet<String>();
    Set<Set<String>> distinct = Collections.newSetFromMap(new IdentityHashMap<>());
    known.values().stream().filter(distinct::add).forEach(partitions::addAll);
    next.values().forEach(share -> share.partitions().forEach(partitions::remove));
    var current = partitionsOf(shares);
    var detoured = detours.place(partitions, known, current, noted(notes, Notes.Kind.FAILED));
    detoured.values().forEach(partitions::removeAll);
    var kept = noted(notes, Notes.Kind.KEPT);
    var candidates = new HashMap<String, Assignment.Member>();
    known.forEach(
        (id, names) ->
            candidates.put(
                id,
                new Assignment.Member(
                    names,
                    current.getOrDefault(id, Set.of()),
                    kept.getOrDefault(id, Set.of()),
                    detours.countedFor(id))));
    var assigned = Assignment.of(set, partitions, candidates);
    members.forEach(
        (id, member) -> {
          var share = new HashSet<>(assigned.getOrDefault(id, Set.of()));
          share.addAll(detoured.getOrDefault(id, Set.of()));
          next.put(id, new PartitionList(share, member.restartDelay(), null));
        });
    return next;
  }

  /** Returns the partitions on which each member has a note of one kind. */
  static Map<String, Set<String>> noted(Collection<Notes> all, Notes.Kind kind) {
    var partitions = new HashMap<String, Set<String>>();
    for (Notes notes : all) {
      partitions
          .computeIfAbsent(notes.member(), id -> new HashSet<>())
          .addAll(notes.partitions(kind));
    }
    return partitions;
  }

  private static Map<String, Set<String>> partitionsOf(Map<String, PartitionList> lists) {
    var partitions = new HashMap<String, Set<String>>();
    lists.forEach((member, list) -> partitions.put(member, list.partitions()));
    return partitions;
  }
}
