package io.holdfast.simulation.history;

import io.holdfast.simulation.history.Op.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks a bucket's revisions: they are unique and follow real-time order, and reads return the
 * matching value and are never stale.
 */
public final class Revisions {
  private Revisions() {}

  /** Returns the violations in a history. */
  public static List<String> violations(List<Op> history) {
    var wrong = new ArrayList<String>();
    Map<Long, Op> writes = writes(history, wrong);
    inOrder(writes, wrong);
    reads(history, writes, wrong);
    return wrong;
  }

  private static Map<Long, Op> writes(List<Op> history, List<String> wrong) {
    var writes = new HashMap<Long, Op>();
    for (Op op : history) {
      if (op.outcome() == Outcome.OK && !op.reads() && op.revision() > 0) {
        Op other = writes.put(op.revision(), op);
        if (other != null) {
          wrong.add("revision " + op.revision() + " was given twice: " + other + " and " + op);
        }
      }
    }
    return writes;
  }

  private static void inOrder(Map<Long, Op> writes, List<String> wrong) {
    List<Op> byEnd = writes.values().stream().sorted(Comparator.comparingLong(Op::ended)).toList();
    List<Op> byBegin =
        writes.values().stream().sorted(Comparator.comparingLong(Op::began)).toList();
    Op greatest = null;
    int ended = 0;
    for (Op op : byBegin) {
      while (ended < byEnd.size() && byEnd.get(ended).ended() < op.began()) {
        Op before = byEnd.get(ended++);
        greatest = greatest == null || before.revision() > greatest.revision() ? before : greatest;
      }
      if (greatest != null && greatest.revision() > op.revision()) {
        wrong.add(
            "revisions violate real-time order: " + greatest + " ended before " + op + " began");
      }
    }
  }

  private static void reads(List<Op> history, Map<Long, Op> writes, List<String> wrong) {
    Map<String, List<Op>> byKey = new HashMap<>();
    for (Op op : history) {
      if (op.outcome() == Outcome.OK && op.revision() > 0) {
        byKey.computeIfAbsent(op.key(), key -> new ArrayList<>()).add(op);
      }
    }
    byKey.values().forEach(ops -> readsOfKey(ops, writes, wrong));
  }

  private static void readsOfKey(List<Op> ofKey, Map<Long, Op> writes, List<String> wrong) {
    for (Op read : ofKey) {
      if (!read.reads()) {
        continue;
      }
      Op write = writes.get(read.revision());
      if (write != null && !String.valueOf(read.value()).equals(write.value())) {
        wrong.add("the read " + read + " shows what the write " + write + " did not write");
      }
    }
    List<Op> byEnd = ofKey.stream().sorted(Comparator.comparingLong(Op::ended)).toList();
    List<Op> byBegin = ofKey.stream().sorted(Comparator.comparingLong(Op::began)).toList();
    Op newest = null;
    int ended = 0;
    for (Op op : byBegin) {
      while (ended < byEnd.size() && byEnd.get(ended).ended() < op.began()) {
        Op before = byEnd.get(ended++);
        newest = newest == null || before.revision() > newest.revision() ? before : newest;
      }
      if (op.reads() && newest != null && newest.revision() > op.revision()) {
        wrong.add("a stale read: " + newest + " ended before " + op + " began");
      }
    }
  }
}
