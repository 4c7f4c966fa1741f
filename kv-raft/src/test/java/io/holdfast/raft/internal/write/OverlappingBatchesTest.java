package io.holdfast.raft.internal.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.CommandBatch;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.internal.engine.log.Sender;
import io.holdfast.raft.internal.engine.Overlap;
import io.holdfast.raft.internal.store.SteppedScheduler;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a leader whose followers are so far away that it has several batches in flight. */
@Tag("G51")
class OverlappingBatchesTest {
  private static final Duration FAR = Duration.ofMillis(20);

  private final SteppedScheduler time = new SteppedScheduler();
  private final Leader leader = new Leader(Duration.ZERO, FAR);
  private final Sender chain = Sender.client().newChain();

  @AfterEach
  void close() {
    time.close();
  }

  @Test
  void shouldSendTheNextBatchOnlyWhenThePreviousOneIsStored() {
    leader.write(chain);
    leader.write(chain);
    assertEquals(1, leader.sent.size());

    leader.next().stored();

    assertEquals(1, leader.sent.size());
  }

  @Test
  void shouldWaitForTheCommitIfFollowersAreNearOrTheDiskIsSlow() {
    for (Leader other :
        List.of(new Leader(Duration.ZERO, Duration.ZERO), new Leader(FAR, FAR.dividedBy(5)))) {
      other.write(chain);
      other.next().stored();
      other.write(chain);

      assertEquals(0, other.sent.size());
    }
  }

  @Test
  void shouldNotRetryAWriteWhosePredecessorMayBeLost() {
    leader.write(chain);
    OwnBatch first = leader.next();
    first.stored();
    int second = leader.write(chain);

    first.failed(() -> new IndeterminateException("stepped down"));
    leader.next().notLed(() -> new UnavailableException("not leader"));

    assertEquals(0, leader.sent.size());
    assertInstanceOf(UnavailableException.class, leader.result(second));
  }

  @Test
  void shouldNotFollowABatchOfAnEarlierTerm() {
    leader.write(chain);
    leader.next().stored();

    leader.batcher.dispatchIn(2);
    leader.write(chain);

    assertEquals(0, leader.sent.size());
  }

  @Test
  void shouldRetryALoneBatchAlthoughALaterWriteOfItsChainWasRefused() {
    leader.write(chain);
    chain.failed(true);

    leader.next().notLed(() -> new UnavailableException("transferring"));

    assertEquals(1, leader.sent.size());
  }

  @Test
  @Tag("G35")
  void shouldAcceptABurstAfterOnePauseHasDelayedSeveralBatches() {
    var inFlight = new ArrayList<OwnBatch>();
    for (int i = 0; i < 3; i++) {
      leader.write(chain);
      inFlight.add(leader.next());
      inFlight.get(i).stored();
    }
    time.advance(Duration.ofMillis(600));
    inFlight.forEach(OwnBatch::committed);

    leader.bytes = BatchLimits.DEFAULT.batchBytes() / 2;
    for (int i = 0; i < 8; i++) {
      assertEquals("pending", leader.result(leader.write(chain)));
    }
  }

  @Test
  void shouldLimitTheNumberOfBatchesInFlight() {
    int inFlight = 0;
    for (int i = 0; i < 100; i++) {
      leader.write(chain);
      if (!leader.sent.isEmpty()) {
        leader.next().stored();
        inFlight++;
      }
    }

    assertEquals(Overlap.MAX_BATCHES, inFlight);
  }

  @Test
  void shouldNotOverlapForExpiryAlone() {
    leader.write(chain);
    leader.next().stored();

    leader.batcher.submitLast(Command.Expire.in(1));

    assertEquals(0, leader.sent.size());
  }

  /** Snapshots are due after a number of entries, so this also bounds their frequency. */
  @Test
  void shouldLogNoMoreEntriesThanALeaderWithNearFollowers() {
    for (int syncMillis : List.of(1, 2, 10)) {
      int near = entriesInASecond(syncMillis, 0);
      int far = entriesInASecond(syncMillis, 20);

      assertTrue(far > 1000 / 20 && far <= near, far + " entries, and " + near + " if near");
    }
  }

  private int entriesInASecond(int syncMillis, int roundTripMillis) {
    var node = new Leader(Duration.ofMillis(syncMillis), Duration.ofMillis(roundTripMillis));
    var sentAt = new HashMap<Integer, OwnBatch>();
    for (int now = 0; now < 1000; now++) {
      node.write(Sender.LOCAL);
      Optional.ofNullable(sentAt.get(now - syncMillis)).ifPresent(OwnBatch::stored);
      Optional.ofNullable(sentAt.get(now - syncMillis - roundTripMillis))
          .ifPresent(OwnBatch::committed);
      if (!node.sent.isEmpty()) {
        sentAt.put(now, node.next());
      }
      assertEquals(0, node.sent.size());
      time.advance(Duration.ofMillis(1));
    }
    return sentAt.size();
  }

  @Test
  @Tag("G35")
  void shouldHaveNoMoreCommandsInFlightThanFitIntoOneBatch() {
    for (int i = 0; i <= BatchLimits.DEFAULT.batchCommands(); i++) {
      leader.write(chain);
    }

    leader.next().stored();

    assertEquals(0, leader.sent.size());
  }

  @Test
  @Tag("G6")
  void shouldKeepWritesBackOnceACommitIsOverdue() {
    leader.write(chain);
    leader.next().stored();

    time.advance(FAR.multipliedBy(3));
    leader.write(chain);

    assertEquals(0, leader.sent.size());
  }

  @Test
  @Tag("G35")
  void shouldHaveNoMoreDataInFlightThanFitsIntoOneBatch() {
    leader.bytes = BatchLimits.DEFAULT.batchBytes() / 2;
    leader.write(chain);
    leader.next().stored();
    leader.write(chain);

    assertEquals(0, leader.sent.size());
  }

  @Test
  @Tag("G6")
  void shouldKeepOrderAndReportTrueOutcomesUnderRandomFaults() {
    int seeds = Seeds.count(TestDepth.of(100, 20_000));
    int overlaps = 0;
    for (int seed = Seeds.OFFSET; seed < Seeds.OFFSET + seeds; seed++) {
      var raft = new RandomRaft(seed);
      raft.run();
      raft.check("seed " + seed);
      overlaps += raft.overlaps;
    }
    assertTrue(overlaps > seeds, "only " + overlaps + " batches overlapped");
  }

  private record Sent(long term, OwnBatch proposal) {}

  private record Write(Sender sender, CompletableFuture<Outcome> answer) {}

  /** A batcher that has seen enough commits to know its disk and its network. */
  private final class Leader {
    final ArrayDeque<Sent> sent = new ArrayDeque<>();
    final List<Write> writes = new ArrayList<>();
    final LeaseClock clock = new LeaseClock(time.clock(), FAR);
    final Batcher batcher =
        new Batcher(
            BatchLimits.DEFAULT,
            new WaitLimit(time.clock(), FAR.multipliedBy(5)),
            null,
            false,
            () -> true,
            this::propose);
    long bytes = 100;

    Leader(Duration sync, Duration roundTrip) {
      batcher.dispatchIn(1);
      for (int i = 0; i < 20; i++) {
        write(Sender.LOCAL);
        OwnBatch batch = next();
        time.advance(sync);
        batch.stored();
        time.advance(roundTrip);
        batch.committed();
        apply(batch);
      }
      writes.clear();
    }

    void propose(Batch batch) {
      var stamp = clock.stamp(WallTime.NEVER);
      var content = new CommandBatch(stamp.wall(), stamp.lease(), batch.commands());
      sent.add(new Sent(batch.term(), new OwnBatch(batcher, batch, content, batcher::retry)));
    }

    /** Returns the number of the write, from 1. */
    int write(Sender sender) {
      var command = new Command.RemoveRevision("bucket", writes.size() + 1L);
      writes.add(new Write(sender, batcher.submit(command, bytes, sender)));
      return writes.size();
    }

    OwnBatch next() {
      return sent.remove().proposal();
    }

    Object result(int write) {
      return writes
          .get(write - 1)
          .answer()
          .<Object>handle((outcome, failure) -> failure == null ? outcome : failure)
          .getNow("pending");
    }
  }

  private static void apply(OwnBatch batch) {
    batch.applied(Collections.nCopies(batch.content().commands().size(), new Outcome.Removed(1)));
  }

  /** Takes proposals in order, as JRaft does, but reports everything late and in any order. */
  private final class RandomRaft {
    final Leader node = new Leader(Duration.ZERO, FAR);
    final Sender[] senders = {Sender.client(), chain.newChain(), chain.newChain()};
    final ArrayDeque<OwnBatch> uncommitted = new ArrayDeque<>();
    final List<Integer> log = new ArrayList<>();
    final List<Runnable> reports = new ArrayList<>();
    final Random random;
    long term = 1;
    int overlaps;

    RandomRaft(int seed) {
      random = new Random(seed);
    }

    void run() {
      for (int step = 0; step < 2000; step++) {
        boolean active = step < 400;
        int dice = random.nextInt(100);
        time.advance(Duration.ofMillis(1));
        node.batcher.expireOverdue();
        if (dice < 20 && active) {
          write(random.nextInt(senders.length));
        } else if (dice < 22 && active) {
          fault();
        } else if (dice < 26 && !uncommitted.isEmpty()) {
          OwnBatch batch = commit();
          reports.add(batch::committed);
          reports.add(() -> apply(batch));
        } else if (dice < 50 && !node.sent.isEmpty()) {
          append(node.sent.remove());
        } else if (dice >= 50 && !reports.isEmpty()) {
          reports.remove(random.nextInt(reports.size())).run();
        }
      }
    }

    void write(int by) {
      node.write(senders[by]);
      if (senders[by].refusal() != null) {
        senders[by] = chain.newChain();
      }
    }

    void append(Sent sent) {
      OwnBatch batch = sent.proposal();
      // A transfer that times out and a full queue reject an entry without ending the term.
      if (sent.term() != term || random.nextInt(20) == 0) {
        reports.add(() -> batch.notLed(() -> new UnavailableException("not appended")));
      } else if (random.nextInt(100) == 0) {
        reports.add(() -> batch.failed(() -> new UnavailableException("not encoded")));
      } else {
        overlaps += uncommitted.isEmpty() ? 0 : 1;
        uncommitted.add(batch);
        reports.add(batch::stored);
      }
    }

    OwnBatch commit() {
      OwnBatch batch = uncommitted.remove();
      for (Command each : batch.content().commands()) {
        log.add((int) ((Command.RemoveRevision) each).revision());
      }
      return batch;
    }

    void fault() {
      if (random.nextInt(4) == 0) {
        node.batcher.pause(new UnavailableException("the disk is full"));
        reports.add(node.batcher::resume);
        return;
      }
      for (OwnBatch batch : uncommitted) {
        reports.add(() -> batch.failed(() -> new IndeterminateException("stepped down")));
      }
      for (int kept = random.nextInt(uncommitted.size() + 1); kept > 0; kept--) {
        commit();
      }
      uncommitted.clear();
      term++;
      reports.add(() -> {
        node.batcher.holdUntilLeader();
        reports.add(() -> node.batcher.dispatchIn(term));
      });
    }

    void check(String seed) {
      var latest = new HashMap<Sender, Integer>();
      for (int write : log) {
        Integer before = latest.put(node.writes.get(write - 1).sender(), write);
        assertTrue(before == null || before < write, seed + ": " + write + " follows " + before);
      }
      var gaps = new HashSet<Sender>();
      for (int write = 1; write <= node.writes.size(); write++) {
        Sender sender = node.writes.get(write - 1).sender();
        Object result = node.result(write);
        if (log.contains(write)) {
          assertFalse(sender.isChain() && gaps.contains(sender), seed + ": a gap before " + write);
        } else {
          gaps.add(sender);
        }
        Class<?> truth = log.contains(write) ? Outcome.class : UnavailableException.class;
        assertTrue(
            truth.isInstance(result) || result instanceof IndeterminateException,
            seed + ": " + result);
      }
      assertEquals(0, node.batcher.waiting(), seed);
    }
  }
}
