package io.holdfast.kv.internal;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Operation;
import io.holdfast.kv.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Two writes are made while the edit before them ends. */
@JCStressTest
@Outcome(id = "123", expect = Expect.ACCEPTABLE, desc = "all ran once, in order")
@Outcome(expect = Expect.FORBIDDEN, desc = "a write was lost, repeated or overtaken")
@State
public class WriteTurnsEndTest {
  private static final List<Operation> PUT = List.of(Operation.Put.of("key", Bytes.EMPTY));

  private final WriteTurns turns = new WriteTurns(Clock.SYSTEM, Duration.ofMinutes(1));
  private final CompletableFuture<Integer> edit = new CompletableFuture<>();
  private int order;

  public WriteTurnsEndTest() {
    turns.edit(() -> edit);
  }

  @Actor
  public void write() {
    turns.write(PUT, () -> CompletableFuture.completedFuture(run(2)));
    turns.write(PUT, () -> CompletableFuture.completedFuture(run(3)));
  }

  @Actor
  public void end() {
    edit.complete(run(1));
  }

  @Arbiter
  public void outcome(I_Result result) {
    result.r1 = order;
  }

  private int run(int number) {
    order = order * 10 + number;
    return number;
  }
}
