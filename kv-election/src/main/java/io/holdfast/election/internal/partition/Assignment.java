package io.holdfast.election.internal.partition;

import static java.util.Comparator.comparingInt;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Assigns partitions to members, as a pure function. Shares are as even as the members' knowledge
 * allows. If all members know the same partitions, the fewest possible change their owner.
 */
final class Assignment {
  private static final Comparator<Share> SMALLEST_FIRST =
      Comparator.<Share>comparingInt(Share::size).thenComparing(share -> share.member);

  private static final class Share {
    final String member;
    final Set<String> known;

    /** New partitions come last, because moving them again costs nothing. */
    final List<String> partitions = new ArrayList<>();

    Share(String member, Set<String> known) {
      this.member = member;
      this.known = known;
    }

    int size() {
      return partitions.size();
    }

    /** Returns the index of the last partition that {@code other} knows, or -1. */
    int lastKnownTo(Share other) {
      int index = size() - 1;
      while (index >= 0 && !other.known.contains(partitions.get(index))) {
        index--;
      }
      return index;
    }
  }

  private Assignment() {}

  /**
   * Returns the share of each member.
   *
   * @param partitions the partitions to assign; those that no member knows are left out
   * @param known the partitions that each member can work on
   * @param current the shares so far, which may overlap and include former members
   */
  static Map<String, Set<String>> of(
      Set<String> partitions, Map<String, Set<String>> known, Map<String, Set<String>> current) {
    var shares = new ArrayList<Share>();
    var free = new TreeSet<>(partitions);
    for (var member : new TreeMap<>(known).entrySet()) {
      var share = new Share(member.getKey(), member.getValue());
      for (String partition : new TreeSet<>(current.getOrDefault(share.member, Set.of()))) {
        if (share.known.contains(partition) && free.remove(partition)) {
          share.partitions.add(partition);
        }
      }
      shares.add(share);
    }
    for (String partition : free) {
      shares.stream()
          .filter(share -> share.known.contains(partition))
          .min(SMALLEST_FIRST)
          .ifPresent(share -> share.partitions.add(partition));
    }
    balance(shares);
    var result = new TreeMap<String, Set<String>>();
    shares.forEach(share -> result.put(share.member, Set.copyOf(share.partitions)));
    return result;
  }

  /** A smallest share that cannot grow never can, because later moves bypass all it can reach. */
  private static void balance(List<Share> shares) {
    var open = new ArrayList<>(shares);
    while (!open.isEmpty()) {
      open.sort(comparingInt(Share::size).reversed().thenComparing(share -> share.member));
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
