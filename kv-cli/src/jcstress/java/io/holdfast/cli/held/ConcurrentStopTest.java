package io.holdfast.cli.held;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** The shutdown hook and the main thread stop one command. */
@JCStressTest
@Outcome(id = "2", expect = Expect.ACCEPTABLE, desc = "each process is signalled once")
@Outcome(expect = Expect.FORBIDDEN, desc = "a signal is repeated or lost")
@State
@SuppressWarnings("this-escape") // jcstress may subclass a test, but overrides nothing.
public class ConcurrentStopTest implements StopSignals.Processes<String> {
  private final AtomicInteger sent = new AtomicInteger();
  private final StopSignals<String> signals =
      new StopSignals<>(this, process -> sent.incrementAndGet(), () -> 0);

  @Actor
  public void hook() {
    signals.begin(Duration.ofSeconds(5), true);
    signals.advance();
  }

  @Actor
  public void waiter() {
    signals.begin(Duration.ofSeconds(5), false);
    signals.advance();
  }

  @Arbiter
  public void outcome(I_Result result) {
    result.r1 = sent.get();
  }

  @Override
  public Set<String> running() {
    return Set.of("first", "second");
  }

  @Override
  public boolean commandHasExited() {
    return true;
  }

  @Override
  public List<String> withDescendants(String root) {
    return List.of(root);
  }

  @Override
  public boolean handlesSigterm(String process) {
    return true;
  }

  @Override
  public Predicate<String> startedByNow() {
    return running()::contains;
  }
}
