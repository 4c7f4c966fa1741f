package io.holdfast.raft.internal.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Headers;
import io.holdfast.kv.Operation;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.CommandSize;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.log.Sender;
import io.holdfast.raft.internal.store.SteppedScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The write queue with its default limits, in virtual time, in front of a slow disk. */
@Tag("G35")
@Tag("extended")
class WriteBacklogTest {
  private static final Duration TICK = Duration.ofMillis(50);
  private static final Bytes LARGE = Bytes.wrap(new byte[500_000]);

  /** A submitted command and what became of it. */
  private final class Write {
    final long began = time.clock().nanos();
    final CompletableFuture<Outcome> answer;
    Duration took = Duration.ofDays(1);
    @Nullable Throwable failure;

    Write(Command command) {
      this(command, Sender.LOCAL);
    }

    Write(Command command, Sender sender) {
      answer = batcher.submit(command, CommandSize.of(command), sender);
      var _ =
          answer.whenComplete((outcome, failed) -> {
            took = Duration.ofNanos(time.clock().nanos() - began);
            failure = failed;
          });
    }

    boolean succeeded() {
      return answer.isDone() && failure == null;
    }
  }

  private final SteppedScheduler time = new SteppedScheduler();
  private final List<Batch> batches = new ArrayList<>();
  private final Batcher batcher =
      new Batcher(
          BatchLimits.DEFAULT,
          new WaitLimit(time.clock(), Duration.ofSeconds(4)),
          null,
          false,
          () -> true,
          this::commitLater);
  private Duration commitTime = Duration.ofMillis(500);

  @BeforeEach
  void lead() {
    batcher.dispatchIn(1);
  }

  @AfterEach
  void close() {
    time.close();
  }

  @Test
  void shouldCommitLeaseRenewalsAndLockReleasesAheadOfTheBacklog() {
    burst(12);
    var renewal = new Write(renewal(Bytes.EMPTY));
    var release = new Write(release());

    run(commitTime.multipliedBy(2));

    assertTrue(renewal.succeeded());
    assertTrue(release.succeeded());
  }

  @Test
  void shouldKeepTheOrderOfArrivalWithinABatch() {
    List<Command> commands = List.of(put(Bytes.EMPTY), renewal(Bytes.EMPTY), put(Bytes.utf8("v")));
    burst(1);
    commands.forEach(Write::new);

    run(commitTime);

    assertEquals(commands, batches.get(1).commands());
  }

  @Test
  @Tag("G51")
  void shouldLetAReleaseOvertakeOtherClientsButNotItsOwnWriteToTheSameKey() {
    commitTime = TICK;
    burst(9);
    var value = new Write(Command.Write.of("b", Operation.Put.of("lock.a", Bytes.EMPTY)));
    var own = new Write(release());
    var other = new Write(release(), Sender.client());
    run(Duration.ofSeconds(1));

    assertTrue(own.succeeded() && other.succeeded());
    assertTrue(own.took.compareTo(value.took) >= 0);
    assertTrue(other.took.compareTo(value.took) < 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 60_000})
  void shouldNotDelayARenewalBehindAnotherClientsFloodOfRenewals(int bytes) {
    Sender greedy = Sender.client();
    Command flood = renewal(Bytes.wrap(new byte[bytes]));
    for (int i = 0; i < 20_000; i++) {
      var _ = new Write(flood, greedy);
    }
    var renewal = new Write(renewal(Bytes.EMPTY));
    run(commitTime.multipliedBy(3));

    assertTrue(renewal.succeeded());
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 200, 500})
  void shouldRejectExcessWritesImmediatelyWithoutLosingThroughput(int commitMillis) {
    commitTime = Duration.ofMillis(commitMillis);
    offer(Duration.ofSeconds(5), new ArrayList<>());
    var small = new ArrayList<Write>();

    List<Write> large = offer(Duration.ofSeconds(20), small);
    run(Duration.ofSeconds(5));

    for (Write write : large) {
      if (write.succeeded()) {
        assertTrue(write.took.toMillis() <= 1000 + commitMillis, "took " + write.took);
      } else {
        assertInstanceOf(OverloadedException.class, write.failure);
        assertEquals(Duration.ZERO, write.took);
      }
    }
    long capacity = 3L * 20_000 / commitMillis;
    assertTrue(large.stream().filter(Write::succeeded).count() >= capacity * 0.95);
    assertTrue(small.stream().allMatch(Write::succeeded), "large values crowded out small ones");
  }

  @Test
  void shouldRefuseTheNewestWritesWhenTheDiskSlowsDown() {
    List<Write> writes = burst(100);

    run(Duration.ofSeconds(3));

    int written = (int) writes.stream().filter(Write::succeeded).count();
    assertTrue(written >= 7, written + " were written");
    writes
        .subList(written, writes.size())
        .forEach(write -> assertInstanceOf(OverloadedException.class, write.failure));
    assertEquals(0, batcher.waiting());
  }

  @Test
  void shouldAcceptABurstAfterOneSlowCommit() {
    commitTime = Duration.ofSeconds(3);
    burst(1);
    run(commitTime);
    commitTime = Duration.ofMillis(10);

    List<Write> writes = burst(100);
    run(Duration.ofSeconds(1));

    assertTrue(writes.stream().allMatch(Write::succeeded));
  }

  @Test
  void shouldAlwaysAcceptCommandsThatFitTheNextBatch() {
    commitTime = Duration.ofSeconds(3);
    offer(Duration.ofSeconds(10), new ArrayList<>());
    run(Duration.ofSeconds(10));

    assertFalse(burst(4).stream().anyMatch(write -> write.answer.isDone()));
  }

  /** Offers 200 large and 20 small writes per second. Returns the large ones. */
  private List<Write> offer(Duration duration, List<Write> small) {
    var large = new ArrayList<Write>();
    for (long i = 0; i < duration.dividedBy(TICK); i++) {
      large.addAll(burst(10));
      small.add(new Write(put(Bytes.EMPTY)));
      run(TICK);
    }
    return large;
  }

  private List<Write> burst(int count) {
    var writes = new ArrayList<Write>();
    for (int i = 0; i < count; i++) {
      writes.add(new Write(put(LARGE)));
    }
    return writes;
  }

  private void run(Duration duration) {
    for (long i = 0; i < duration.dividedBy(TICK); i++) {
      time.advance(TICK);
      batcher.expireOverdue();
    }
  }

  private void commitLater(Batch batch) {
    batches.add(batch);
    time.schedule(
        commitTime,
        () -> {
          batcher.committed(batch);
          batcher.applied(batch, Collections.nCopies(batch.size(), new Outcome.Removed(0)));
        });
  }

  private static Command put(Bytes value) {
    return Command.Write.of("b", Operation.Put.of("document", value));
  }

  private static Command renewal(Bytes value) {
    var options =
        WriteOptions.DEFAULT.ttl(Duration.ofSeconds(10)).headers(Headers.of("Lease-Renewal", "1"));
    return Command.Write.of("b", options.put("lease.1", value), new Condition.KeyAt("lease.1", 1));
  }

  private static Command release() {
    var handOver = new Operation.HandOver("lock.a", "queue.a.", Headers.NONE, Ttl.NONE, Ttl.NONE);
    return Command.Write.of("b", handOver, new Condition.KeyAt("lock.a", 1));
  }
}
