package io.holdfast.simulation.history;

import io.holdfast.simulation.history.Op.Kind;
import io.holdfast.simulation.history.Op.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each key's history is linearizable, using Wing and Gong's search with Lowe's
 * memoization ("Testing for linearizability", 2017). It reports no false positives.
 *
 * <p>To keep the search small, it drops failed calls and indeterminate writes whose value was never
 * observed. An observed indeterminate write is taken to end with its first observation.
 */
public final class Linearizable {
  private Linearizable() {}

  /** Returns one violation for each key that is not linearizable. */
  public static List<String> violations(List<Op> history) {
    Map<String, List<Op>> byKey = history.stream().collect(Collectors.groupingBy(Op::key));
    return byKey.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .flatMap(each -> violation(each.getKey(), each.getValue()).stream())
        .toList();
  }

  private static Optional<String> violation(String key, List<Op> all) {
    List<Op> ops = relevant(all);
    List<Op> stuck = search(ops);
    return stuck.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "no order of the %d calls on '%s' explains what was seen; the longest prefix ends before one of: %s"
                .formatted(ops.size(), key, stuck));
  }

  private static List<Op> relevant(List<Op> all) {
    Map<String, Long> met = met(all);
    var kept = new ArrayList<Op>();
    for (Op op : all) {
      Long metAt = op.value() == null ? null : met.get(op.value());
      if (op.outcome() == Outcome.OK) {
        kept.add(op);
      } else if (!op.reads() && metAt != null) {
        // A failed write stays excluded, so that observing its value is reported as a violation.
        if (op.outcome() == Outcome.UNKNOWN) {
          kept.add(at(op, metAt));
        }
      } else if (op.kind() == Kind.DELETE && op.outcome() == Outcome.UNKNOWN) {
        kept.add(at(op, Long.MAX_VALUE));
      }
    }
    kept.sort(Comparator.comparingLong(Op::began));
    return kept;
  }

  /** Returns the time by which each value was first observed. */
  private static Map<String, Long> met(List<Op> all) {
    Map<String, Long> met = new HashMap<>();
    for (Op op : all) {
      String seen = op.reads() ? op.value() : op.expected();
      if (op.outcome() == Outcome.OK && seen != null) {
        met.merge(seen, op.ended(), Math::min);
      }
    }
    // Observing an update also proves the value that it replaced.
    for (boolean more = true; more; ) {
      more = false;
      for (Op op : all) {
        Long at = op.reads() || op.value() == null ? null : met.get(op.value());
        String replaced = op.expected();
        if (at != null && replaced != null && met.getOrDefault(replaced, Long.MAX_VALUE) > at) {
          met.put(replaced, at);
          more = true;
        }
      }
    }
    return met;
  }

  private static Op at(Op op, long ended) {
    return new Op(
        op.client(),
        op.kind(),
        op.key(),
        op.value(),
        op.expected(),
        op.outcome(),
        op.revision(),
        op.began(),
        ended);
  }

  /** The calls linearized so far and the resulting value. */
  private record State(BitSet done, @Nullable String value) {}

  /** Returns an empty list on success, or the calls at which the longest prefix failed. */
  private static List<Op> search(List<Op> ops) {
    int must = (int) ops.stream().filter(op -> op.ended() != Long.MAX_VALUE).count();
    Deque<State> open = new ArrayDeque<>();
    Set<State> seen = new HashSet<>();
    open.push(new State(new BitSet(ops.size()), null));
    int best = -1;
    List<Op> stuck = List.of();
    while (!open.isEmpty()) {
      State now = open.pop();
      int done = certain(ops, now.done());
      if (done == must) {
        return List.of();
      }
      List<Integer> candidates = candidates(ops, now.done());
      if (done > best) {
        best = done;
        stuck = candidates.stream().map(ops::get).toList();
      }
      for (int index : candidates) {
        Op next = ops.get(index);
        if (isPossible(next, now.value())) {
          var with = (BitSet) now.done().clone();
          with.set(index);
          var state = new State(with, after(next, now.value()));
          if (seen.add(state)) {
            open.push(state);
          }
        }
      }
    }
    return stuck;
  }

  private static int certain(List<Op> ops, BitSet done) {
    return (int) done.stream().filter(i -> ops.get(i).ended() != Long.MAX_VALUE).count();
  }

  /** Returns the remaining calls that began before any other remaining call ended. */
  private static List<Integer> candidates(List<Op> ops, BitSet done) {
    long firstEnd = Long.MAX_VALUE;
    var candidates = new ArrayList<Integer>();
    for (int i = done.nextClearBit(0); i < ops.size(); i = done.nextClearBit(i + 1)) {
      Op op = ops.get(i);
      if (op.began() > firstEnd) {
        break;
      }
      firstEnd = Math.min(firstEnd, op.ended());
      candidates.add(i);
    }
    long end = firstEnd;
    candidates.removeIf(i -> ops.get(i).began() > end);
    return candidates;
  }

  private static boolean isPossible(Op op, @Nullable String value) {
    return switch (op.kind()) {
      case GET -> Objects.equals(op.value(), value);
      case PUT, DELETE -> true;
      case CREATE -> value == null;
      case UPDATE -> Objects.equals(op.expected(), value);
    };
  }

  private static @Nullable String after(Op op, @Nullable String value) {
    return op.reads() ? value : op.value();
  }
}
