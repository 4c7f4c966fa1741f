package io.holdfast.election.internal.partition;

import static java.util.Comparator.comparingInt;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Assigns partitions to members, as a pure function. Shares are as even as the members' knowledge
 * allows. If all members know the same partitions, the fewest possible change their owner. Ties are
 * broken by hashes, so that similar names do not run together.
 */
final class Assignment {
  /**
   * What is known about a live member.
   *
   * @param known the partitions that it can work on
   * @param current its share so far, which may overlap with others
   * @param kept the partitions outside its share that it still runs
   */
  record Member(Set<String> known, Set<String> current, Set<String> kept) {}

  private static final class Share {
    final String id;
    final Member member;

    /** New partitions come last, because moving them again costs nothing. */
    final List<String> partitions = new ArrayList<>();

    Share(String id, Member member) {
      this.id = id;
      this.member = member;
    }

    int size() {
      return partitions.size();
    }

    /** Takes those of the partitions that are free and that the member knows. */
    void take(Set<String> wanted, Set<String> free, Comparator<String> order) {
      for (String partition : wanted.stream().sorted(order).toList()) {
        if (member.known.contains(partition) && free.remove(partition)) {
          partitions.add(partition);
        }
      }
    }

    /** Returns the index of the last partition that {@code other} knows, or -1. */
    int lastKnownTo(Share other) {
      int index = partitions.size() - 1;
      while (index >= 0 && !other.member.known.contains(partitions.get(index))) {
        index--;
      }
      return index;
    }
  }

  private Assignment() {}

  /**
   * Returns the share of each member.
   *
   * @param set the name of the set, which varies the order among sets with the same names
   * @param partitions the partitions to assign; those that no member knows are left out
   */
  static Map<String, Set<String>> of(
      String set, Set<String> partitions, Map<String, Member> members) {
    Comparator<String> order =
        Comparator.<String>comparingLong(name -> hash(set, name)).thenComparing(name -> name);
    var shares = new ArrayList<Share>();
    var free = new HashSet<>(partitions);
    for (String id : members.keySet().stream().sorted(order).toList()) {
      shares.add(new Share(id, Objects.requireNonNull(members.get(id))));
    }
    shares.forEach(share -> share.take(share.member.current, free, order));
    shares.forEach(share -> share.take(share.member.kept, free, order));
    for (String partition : free.stream().sorted(order).toList()) {
      shares.stream()
          .filter(share -> share.member.known.contains(partition))
          .min(comparingInt(Share::size))
          .ifPresent(share -> share.partitions.add(partition));
    }
    // The share of a successor that does not come is about to return to where it still runs.
    if (members.values().stream().allMatch(member -> member.kept.isEmpty())) {
      balance(shares);
    }
    var result = new TreeMap<String, Set<String>>();
    shares.forEach(share -> result.put(share.id, Set.copyOf(share.partitions)));
    return result;
  }

  /** Mixes the hash codes with the finalizer of SplitMix64. */
  private static long hash(String set, String name) {
    long bits = ((long) set.hashCode() << 32) ^ name.hashCode();
    bits = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
    bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
    return bits ^ (bits >>> 31);
  }

  /** A smallest share that cannot grow never can, because later moves bypass all it can reach. */
  private static void balance(List<Share> shares) {
    var open = new ArrayList<>(shares);
    while (!open.isEmpty()) {
      open.sort(comparingInt(Share::size).reversed());
      Share smallest = open.get(open.size() - 1);
      if (open.get(0).size() < smallest.size() + 2) {
        return;
      }
      if (!grow(smallest, open)) {
        open.remove(open.size() - 1);
      }
    }
  }

  /**
   * Takes a partition from a share that is larger by at least two. If the member knows none of that
   * share's partitions, the shortest chain of members passes one partition along each.
   */
  private static boolean grow(Share smallest, List<Share> largestFirst) {
    var givesTo = new HashMap<Share, Share>(Map.of(smallest, smallest));
    var receivers = new ArrayDeque<>(List.of(smallest));
    while (!receivers.isEmpty()) {
      Share receiver = receivers.remove();
      for (Share giver : largestFirst) {
        if (givesTo.containsKey(giver) || giver.lastKnownTo(receiver) < 0) {
          continue;
        }
        givesTo.put(giver, receiver);
        if (giver.size() >= smallest.size() + 2) {
          for (Share from = giver; from != smallest; ) {
            Share to = givesTo.getOrDefault(from, smallest);
            to.partitions.add(from.partitions.remove(from.lastKnownTo(to)));
            from = to;
          }
          return true;
        }
        receivers.add(giver);
      }
    }
    return false;
  }
}
