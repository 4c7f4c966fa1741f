package io.holdfast.simulation.history;

import io.holdfast.simulation.history.Op.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks one watcher's events: they are in revision order, unique and match the writes, and skip
 * only entries that were superseded.
 */
public final class Watched {
  private Watched() {}

  /**
   * An event that a watcher received.
   *
   * @param value the value, empty for a marker
   */
  public record Event(String key, long revision, String value) {}

  /**
   * Returns the violations in a watcher's events, up to its last event.
   *
   * @param from the first revision that it had to receive
   */
  public static List<String> violations(
      String watcher, long from, List<Event> told, List<Op> history) {
    var wrong = new ArrayList<String>();
    var last = new HashMap<String, Long>();
    Map<Long, Event> byRevision = new HashMap<>();
    long before = 0;
    for (Event event : told) {
      if (event.revision() <= before) {
        wrong.add(watcher + " received revision " + event.revision() + " after " + before);
      }
      before = Math.max(before, event.revision());
      last.merge(event.key(), event.revision(), Math::max);
      byRevision.put(event.revision(), event);
    }
    wrong.addAll(invented(watcher, told, history));
    for (Op op : history) {
      if (op.outcome() == Outcome.OK && !op.reads() && op.revision() >= from) {
        check(watcher, op, byRevision.get(op.revision()), last.getOrDefault(op.key(), 0L), before)
            .ifPresent(wrong::add);
      }
    }
    return wrong;
  }

  /** Finds events whose value was never written, or whose write was reported as failed. */
  private static List<String> invented(String watcher, List<Event> told, List<Op> history) {
    Map<String, Set<String>> attempted = new HashMap<>();
    Set<Long> acknowledged = new HashSet<>();
    for (Op op : history) {
      if (op.reads() || op.outcome() == Outcome.FAIL) {
        continue;
      }
      if (op.outcome() == Outcome.OK) {
        acknowledged.add(op.revision());
      }
      if (op.value() != null) {
        attempted.computeIfAbsent(op.key(), key -> new HashSet<>()).add(op.value());
      }
    }
    return told.stream()
        .filter(event -> !acknowledged.contains(event.revision()) && !event.value().isEmpty())
        .filter(event -> !attempted.getOrDefault(event.key(), Set.of()).contains(event.value()))
        .map(event -> watcher + " was told " + event + ", which nobody wrote")
        .toList();
  }

  private static Optional<String> check(
      String watcher, Op op, @Nullable Event event, long lastOfKey, long end) {
    if (event == null) {
      return lastOfKey > op.revision() || op.revision() > end
          ? Optional.empty()
          : Optional.of(watcher + " never received " + op);
    }
    String written = op.value() == null ? "" : op.value();
    return event.key().equals(op.key()) && event.value().equals(written)
        ? Optional.empty()
        : Optional.of(watcher + " was told " + event + " of " + op);
  }
}
