package io.holdfast.locks.internal.barrier;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Operation;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.WriteOptions;
import io.holdfast.locks.CyclicBarrier;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.MarkerTimes;
import io.holdfast.locks.internal.protocol.QueueSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a barrier round, and the transactions that can follow it; see {@code
 * docs/contributing/lock-protocol.md}.
 *
 * @param count the entry that counts arrivals, or null if there are none
 * @param mine the entry of the participant that read the round, or null
 * @param previous the participant that arrived before it, or null
 * @param present the number of waiting participants
 * @param waiting their entries in arrival order, if requested
 * @param revision the revision of the snapshot
 */
record BarrierRound(
    NamedBarrier barrier,
    @Nullable Entry count,
    @Nullable Entry mine,
    @Nullable Entry previous,
    int present,
    List<Entry> waiting,
    long revision) {
  private static final String ARRIVED = "Barrier-Arrived";
  private static final String PARTIES = "Barrier-Parties";
  private static final String PASSED = "Barrier-Passed";
  private static final String BROKEN = "Barrier-Broken";

  /**
   * Returns the ranges to read for the participant {@code key}, which arrived at {@code revision}.
   *
   * @param everybody whether to list all participants, which only ending the round requires
   */
  static List<KeyRange> ranges(NamedBarrier barrier, String key, long revision, boolean everybody) {
    String prefix = barrier.waiting("");
    var ranges = new ArrayList<>(QueueSnapshot.ranges(barrier.round(), key, prefix, revision));
    ranges.add(KeyRange.oldest(prefix, everybody ? CyclicBarrier.MAX_PARTIES : 0));
    return ranges;
  }

  /** Reads the result of {@link #ranges}. */
  static BarrierRound of(NamedBarrier barrier, Listing<RangeResult> found) {
    var line = QueueSnapshot.of(found);
    RangeResult all = found.items().get(found.items().size() - 1);
    return new BarrierRound(
        barrier,
        line.lock(),
        line.mine(),
        line.before(),
        (int) all.count(),
        all.entries(),
        found.revision());
  }

  /**
   * Returns whether this snapshot includes the participants' entries, which {@link #pass} and
   * {@link #breakUp} need.
   */
  boolean isListed() {
    return present == 0 || !waiting.isEmpty();
  }

  /**
   * Returns the key whose end this participant must detect. Each watches its predecessor, and the
   * first watches the count, which the last one owns. So some survivor detects any expired lease.
   */
  String neighbour() {
    return previous == null ? barrier.round() : previous.key();
  }

  /** Returns whether every participant that arrived is still waiting. */
  boolean isIntact() {
    return present == number(ARRIVED, 0);
  }

  /** Returns whether the next arrival completes the round. */
  boolean lacksOne() {
    return present == barrier.parties() - 1;
  }

  boolean hasSameParties() {
    return number(PARTIES, barrier.parties()) == barrier.parties();
  }

  /** Rejects a round that was started with a different number of parties. */
  void checkParties() {
    int theirs = number(PARTIES, barrier.parties());
    if (theirs != barrier.parties()) {
      throw new InvalidArgumentException(
          barrier
              + " was requested with "
              + barrier.parties()
              + " parties, but its waiters specified "
              + theirs
              + ": use the same number everywhere");
    }
  }

  private int number(String header, int otherwise) {
    try {
      return count == null
          ? otherwise
          : count.headers().first(header).map(Integer::parseInt).orElse(otherwise);
    } catch (NumberFormatException damaged) {
      return otherwise;
    }
  }

  /** Adds a waiting participant under {@code key}. */
  Transaction arrive(String key, LockRecord record) {
    var headers =
        Headers.of(
            ARRIVED, Integer.toString(present + 1), PARTIES, Integer.toString(barrier.parties()));
    return asFound()
        .and(new Condition.KeyUntraced(key))
        .then(record.put(key))
        .then(
            WriteOptions.DEFAULT
                .ownedBy(record.lease())
                .headers(headers)
                .put(barrier.round(), Bytes.EMPTY))
        .build();
  }

  /** Adds the last participant and releases all of them. */
  Transaction pass(String key, LockRecord record) {
    var all = asFound().and(new Condition.KeyUntraced(key));
    all.and(new Condition.LeaseAlive(record.lease()));
    dismiss(all, PASSED, null);
    return all.then(marker(key, PASSED, Integer.toString(waiting.size()))).build();
  }

  /** Breaks the round and notifies the waiters of the reason. */
  Transaction breakUp(String why) {
    var all = asFound();
    dismiss(all, BROKEN, LockKeys.encode(why));
    return all.build();
  }

  private Transaction.Builder asFound() {
    return Transaction.when(
        count == null
            ? new Condition.KeyAbsent(barrier.round())
            : new Condition.KeyAt(barrier.round(), count.revision()));
  }

  /**
   * Replaces each participant's entry with a marker that carries {@code text}, or its arrival index
   * if {@code text} is null.
   */
  private void dismiss(Transaction.Builder all, String header, @Nullable String text) {
    for (int i = 0; i < waiting.size(); i++) {
      var one = waiting.get(i);
      all.and(new Condition.KeyAt(one.key(), one.revision()))
          .then(marker(one.key(), header, text == null ? Integer.toString(i) : text));
    }
    if (count != null) {
      all.then(new Operation.Purge(barrier.round(), Headers.NONE, MarkerTimes.MARKER));
    }
  }

  private static Operation marker(String key, String header, String text) {
    return new Operation.Delete(key, Headers.of(header, text), MarkerTimes.SETTLING);
  }

  /** Returns the arrival index in the marker of a participant that passed. */
  static Optional<Integer> arrivalIndex(Entry marker) {
    return marker.headers().first(PASSED).map(Integer::parseInt);
  }

  /** Returns the reason in the marker of a broken round. */
  static Optional<String> whyBroken(Entry marker) {
    return marker.headers().first(BROKEN).map(LockKeys::decode);
  }
}
