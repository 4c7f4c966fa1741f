package io.holdfast.config.internal.view;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.internal.thread.Mailbox;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Tests that every task of a listener's mailbox runs, whichever thread submits or drains it. */
@JCStressTest
@Outcome(id = "4", expect = ACCEPTABLE, desc = "every task ran once")
@Outcome(expect = FORBIDDEN, desc = "a task was lost or ran twice")
@State
public class ListenerExecutorTest {
  private final ListenerExecutor threads = new ListenerExecutor(Runnable::run);
  private final Mailbox view = new Mailbox(threads.forView());
  private final Mailbox listener = new Mailbox(threads);
  private final AtomicInteger told = new AtomicInteger();

  private void change() {
    view.execute(() -> listener.execute(told::incrementAndGet));
  }

  @Actor
  public void one() {
    change();
    listener.execute(told::incrementAndGet);
  }

  @Actor
  public void other() {
    change();
    listener.execute(told::incrementAndGet);
  }

  @Arbiter
  public void end(I_Result result) {
    result.r1 = told.get();
  }
}
