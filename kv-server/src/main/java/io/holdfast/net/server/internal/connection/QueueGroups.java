package io.holdfast.net.server.internal.connection;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Selects one random member of each matching queue group to receive a message. */
final class QueueGroups {
  private QueueGroups() {}

  static List<Subscription> choose(List<Subscription> matches, RandomGenerator random) {
    var chosen = new ArrayList<Subscription>(matches.size());
    Map<String, List<Subscription>> groups = new LinkedHashMap<>();
    for (Subscription match : matches) {
      if (match.queue() == null) {
        chosen.add(match);
      } else {
        groups.computeIfAbsent(match.queue(), absent -> new ArrayList<>()).add(match);
      }
    }
    for (List<Subscription> group : groups.values()) {
      chosen.add(group.get(random.nextInt(group.size())));
    }
    return chosen;
  }
}
