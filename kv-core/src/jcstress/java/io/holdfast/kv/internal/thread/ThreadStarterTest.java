package io.holdfast.kv.internal.thread;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/** Tests that a {@link ThreadStarter} serves a demand that arrives while its thread ends. */
@JCStressTest
@Outcome(id = "1, 1", expect = ACCEPTABLE, desc = "the first thread served it")
@Outcome(id = "1, 2", expect = ACCEPTABLE, desc = "a second thread served it")
@Outcome(expect = FORBIDDEN, desc = "it was lost, or served twice")
@State
public class ThreadStarterTest {
  private final Queue<Runnable> threads = new ConcurrentLinkedQueue<>();
  private final ThreadStarter starter = new ThreadStarter(threads::add, 0);
  private final AtomicInteger served = new AtomicInteger();

  public ThreadStarterTest() {
    starter.serve(new ThreadStarter.Demand(() -> false));
  }

  @Actor
  public void firstThread() {
    threads.remove().run();
  }

  @Actor
  public void pool() {
    starter.serve(new ThreadStarter.Demand(() -> served.incrementAndGet() < 0));
  }

  @Arbiter
  public void otherThreads(II_Result result) {
    result.r2 = 1 + threads.size();
    threads.forEach(Runnable::run);
    result.r1 = served.get();
  }
}
