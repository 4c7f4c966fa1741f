package io.holdfast.simulation.history;

import io.holdfast.simulation.history.Op.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks durability for write-once keys: a node must hold every acknowledged value, and only values
 * that may have been written.
 */
public final class Kept {
  private Kept() {}

  /** Returns the violations in a node's final values, given by key. */
  public static List<String> violations(String node, Map<String, String> held, List<Op> history) {
    var wrong = new ArrayList<String>();
    Map<String, Set<String>> attempted = new HashMap<>();
    Map<String, Op> failed = new HashMap<>();
    for (Op op : history) {
      if (op.reads() || op.value() == null) {
        continue;
      }
      if (op.outcome() == Outcome.FAIL) {
        failed.put(op.value(), op);
      } else {
        attempted.computeIfAbsent(op.key(), key -> new HashSet<>()).add(op.value());
      }
      if (op.outcome() == Outcome.OK && !op.value().equals(held.get(op.key()))) {
        wrong.add(node + " has lost " + op + ", it holds " + held.get(op.key()));
      }
    }
    held.forEach((key, value) -> {
      if (!attempted.getOrDefault(key, Set.of()).contains(value)) {
        wrong.add(
            failed.containsKey(value)
                ? node + " holds the value of a failed write: " + failed.get(value)
                : node + " holds " + value + " of '" + key + "', which nobody wrote");
      }
    });
    return wrong;
  }
}
