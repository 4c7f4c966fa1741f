package io.holdfast.election.internal.partition;

import static java.util.function.Predicate.not;
import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toSet;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The stored shares and the live members at one time, and the shares that follow from them.
 *
 * @param members what each live member knows
 */
record Plan(Map<String, PartitionList> shares, Map<String, PartitionList> members, Instant now) {
  /** Returns the shares of the members that have left and may still return. */
  Map<String, PartitionList> reserved() {
    var reserved = new TreeMap<String, PartitionList>();
    shares.forEach((member, share) -> {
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

  /** Returns the share of a member that has left, unless it is reserved. */
  Optional<PartitionList> abandoned() {
    var left = new HashMap<>(shares);
    left.keySet().removeAll(members.keySet());
    left.keySet().removeAll(reserved().keySet());
    return left.values().stream().max(Comparator.comparing(PartitionList::started));
  }

  /** Returns the time until the first reservation ends. */
  Optional<Duration> untilNextExpiry() {
    return reserved().values().stream()
        .map(share -> Duration.between(now, Objects.requireNonNull(share.reservedUntil())))
        .min(Duration::compareTo);
  }

  /**
   * Returns whether more changes are likely, because members are joining or do not know the same
   * partitions yet. The partitions of a member that has left do not wait, unless all are new.
   */
  boolean mayWait() {
    if (abandoned().isPresent()) {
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
   * @param kept the partitions that each member still runs outside its share
   * @param sitOuts the verdicts on the members
   * @param departed the share of the last member that has left, whose restart a new member may be
   */
  Map<String, PartitionList> balanced(
      String set, Map<String, Set<String>> kept, SitOuts sitOuts, PartitionList departed) {
    Set<String> out = sitOuts.out();
    var next = reserved();
    var partitions = listedBy(id -> true);
    next.values().forEach(share -> share.partitions().forEach(partitions::remove));
    Set<String> covered = out.isEmpty() ? Set.of() : listedBy(id -> !out.contains(id));
    var candidates = new HashMap<String, Assignment.Member>();
    members.forEach((id, member) -> {
      Set<String> known = member.partitions();
      if (out.contains(id)) {
        known = known.stream().filter(not(covered::contains)).collect(toSet());
      }
      var running = kept.getOrDefault(id, Set.of());
      var current = new HashSet<>(shares.getOrDefault(id, PartitionList.EMPTY).partitions());
      current.removeAll(sitOuts.returning());
      candidates.put(id, new Assignment.Member(known, current, running));
    });
    var assigned = Assignment.of(set, partitions, candidates);
    members.forEach((id, member) -> {
      PartitionList previous = shares.getOrDefault(id, departed);
      next.put(id, member.share(assigned.getOrDefault(id, Set.of()), previous));
    });
    return next;
  }

  private Set<String> listedBy(Predicate<String> chosen) {
    // Most members share one copy of their list, which is then read only once.
    Set<Set<String>> lists = Collections.newSetFromMap(new IdentityHashMap<>());
    members.keySet().stream()
        .filter(chosen)
        .map(members::get)
        .forEach(member -> lists.add(member.partitions()));
    return lists.stream().flatMap(Set::stream).collect(toCollection(HashSet::new));
  }
}
