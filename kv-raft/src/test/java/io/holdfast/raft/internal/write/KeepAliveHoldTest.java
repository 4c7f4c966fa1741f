package io.holdfast.raft.internal.write;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.internal.LeaseKeeper.Renewal;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.raft.internal.store.SteppedScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // the batches show what was written
class KeepAliveHoldTest {
  private static final Duration TTL = Duration.ofSeconds(10);

  private final SteppedScheduler time = new SteppedScheduler();
  private final List<Integer> batches = new ArrayList<>();
  private final Batcher batcher =
      new Batcher(
          BatchLimits.DEFAULT,
          new WaitLimit(time.clock(), TTL),
          time,
          true,
          () -> true,
          this::commit);

  private void commit(Batch batch) {
    batches.add(batch.size());
    batcher.committed(batch);
    batcher.applied(batch, Collections.nCopies(batch.size(), new Outcome.Removed(0)));
  }

  @BeforeEach
  void lead() {
    batcher.dispatchIn(1);
  }

  @AfterEach
  void close() {
    time.close();
  }

  @Test
  void shouldWriteFourEntriesASecondForAHundredKeepAlives() {
    for (int i = 0; i < 100; i++) {
      batcher.submit(keepAlive(TTL, false));
      time.advance(Duration.ofMillis(10));
    }

    assertEquals(List.of(25, 25, 25, 25), batches);
  }

  @Test
  void shouldHoldForAFortiethOfTheShortestTtl() {
    batcher.submit(keepAlive(TTL, false));
    batcher.submit(keepAlive(Duration.ofSeconds(2), false));

    time.advance(Duration.ofMillis(49));
    assertEquals(List.of(), batches);
    time.advance(Duration.ofMillis(1));
    assertEquals(List.of(2), batches);
  }

  @Test
  void shouldNeverDelayAWriteAnUrgentKeepAliveOrAnExpiry() {
    batcher.submit(keepAlive(TTL, false));
    batcher.submit(Command.Write.of("locks", Operation.Delete.of("key")));
    batcher.submit(keepAlive(TTL, false));
    batcher.submit(keepAlive(TTL, true));
    batcher.submit(keepAlive(TTL, false));
    batcher.submitLast(Command.Expire.in(1));

    assertEquals(List.of(2, 2, 2), batches);
  }

  @Test
  void shouldWaitThroughAnElectionAndNoLonger() {
    batcher.holdUntilLeader();
    batcher.submit(keepAlive(TTL, false));
    time.advance(Duration.ofSeconds(2));
    batcher.submit(keepAlive(TTL, false));
    assertEquals(List.of(), batches);

    batcher.dispatchIn(2);

    assertEquals(List.of(2), batches);
  }

  private static Command keepAlive(Duration ttl, boolean urgent) {
    var renewal = new Renewal(new LeaseRef("lease.a", 1), Ttl.of(ttl), 0);
    return new Command.KeepAlive("locks", List.of(renewal), urgent, LeaseTime.NEVER);
  }
}
