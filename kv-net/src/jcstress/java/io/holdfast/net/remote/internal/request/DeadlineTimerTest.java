package io.holdfast.net.remote.internal.request;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.simulation.support.CallingThreads;
import io.holdfast.simulation.support.ForwardingScheduler;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Tests that a deadline which is added while a {@link DeadlineTimer} fires makes it fire again. */
@JCStressTest
@Outcome(id = "1", expect = ACCEPTABLE, desc = "the timer fired after the deadline was added")
@Outcome(expect = FORBIDDEN, desc = "a deadline has no timer")
@State
public class DeadlineTimerTest {
  private final Queue<Runnable> timers = new ConcurrentLinkedQueue<>();
  private final AtomicInteger given = new AtomicInteger();
  private volatile int heard;
  private final DeadlineTimer alarm = new DeadlineTimer(new Timers(), () -> heard = given.get());

  public DeadlineTimerTest() {
    alarm.fireBy(0);
  }

  @Actor
  public void ring() {
    timers.remove().run();
  }

  @Actor
  public void give() {
    given.set(1);
    alarm.fireBy(Long.MAX_VALUE / 2);
  }

  @Arbiter
  public void passTime(I_Result result) {
    timers.forEach(Runnable::run);
    result.r1 = heard;
  }

  private final class Timers extends ForwardingScheduler {

    Timers() {
      super(new CallingThreads());
    }

    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
      timers.add(task);
      return () -> {};
    }
  }
}
