package io.holdfast.election.internal.partition;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a worker in a crash loop from passing partitions on to its own next life, where they would
 * never run. It limits only which members may get a partition. Not thread-safe.
 */
final class Newcomers {
  /** A member that leaves within this many units of patience was short-lived. */
  private static final int SHORT_LIFE = 6;

  /** A partition is withheld from those who joined after {@code joinedBy}, until {@code until}. */
  private record Shelter(long joinedBy, long until) {}

  private record Arrival(long nanos, boolean witnessed) {}

  private final long patience;
  private final Map<String, Arrival> arrivals = new HashMap<>();
  private final Map<String, Shelter> shelters = new HashMap<>();

  Newcomers(long patienceNanos) {
    this.patience = patienceNanos;
  }

  /** Returns how long a member waits for its first share. */
  long pauseNanos() {
    return patience / 10 * 3;
  }

  /**
   * Records a member.
   *
   * @param witnessed false if it was already there when this planner began
   */
  void joined(String id, long now, boolean witnessed) {
    arrivals.putIfAbsent(id, new Arrival(now, witnessed));
  }

  /** Reserves the share of a short-lived member for those that are at least about as old. */
  void left(String id, @Nullable PartitionList share, long now) {
    Arrival arrival = arrivals.remove(id);
    if (arrival != null
        && arrival.witnessed
        && now - arrival.nanos < SHORT_LIFE * patience
        && share != null
        && share.restartDelay().isZero()) {
      var shelter = new Shelter(arrival.nanos + pauseNanos(), now + Tasks.MEMORY * patience);
      share.partitions().forEach(partition -> shelters.putIfAbsent(partition, shelter));
    }
  }

  /**
   * Returns the members that may have a share, each with the partitions that it may get. A
   * partition is withheld only while an older member can run it.
   *
   * @param failed the partitions that have failed on each member
   */
  Map<String, PartitionList> admit(
      Map<String, PartitionList> members,
      Map<String, PartitionList> shares,
      Map<String, Set<String>> failed,
      long now) {
    var admitted = new HashMap<>(members);
    admitted.keySet().removeIf(id -> !shares.containsKey(id) && !joinedBy(id, now - pauseNanos()));
    shelters
        .entrySet()
        .removeIf(
            each ->
                now - each.getValue().until >= 0
                    || !hasSenior(admitted, failed, each.getKey(), each.getValue()));
    if (!shelters.isEmpty()) {
      admitted.replaceAll(this::withoutSheltered);
    }
    return admitted;
  }

  private boolean hasSenior(
      Map<String, PartitionList> members,
      Map<String, Set<String>> failed,
      String partition,
      Shelter shelter) {
    return members.entrySet().stream()
        .anyMatch(
            member ->
                joinedBy(member.getKey(), shelter.joinedBy)
                    && member.getValue().partitions().contains(partition)
                    && !failed.getOrDefault(member.getKey(), Set.of()).contains(partition));
  }

  private PartitionList withoutSheltered(String id, PartitionList known) {
    var withheld =
        shelters.entrySet().stream()
            .filter(each -> !joinedBy(id, each.getValue().joinedBy))
            .toList();
    if (withheld.isEmpty()) {
      return known;
    }
    var allowed = new HashSet<>(known.partitions());
    withheld.forEach(each -> allowed.remove(each.getKey()));
    return new PartitionList(allowed, known.restartDelay(), null);
  }

  private boolean joinedBy(String id, long nanos) {
    Arrival arrival = arrivals.get(id);
    return arrival == null || arrival.nanos - nanos <= 0;
  }

  /** Returns the time until a partition is no longer withheld. */
  Optional<Duration> untilNextExpiry(long now) {
    return shelters.values().stream()
        .map(shelter -> Duration.ofNanos(shelter.until - now))
        .min(Duration::compareTo);
  }
}
