package io.holdfast.net.remote.internal.connection;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.net.remote.FakeTransport;
import io.holdfast.net.remote.ForwardingTransport;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/**
 * Somebody subscribes while one link takes the place of another. Claim: it is subscribed once, at
 * the new one.
 */
@JCStressTest
@Outcome(id = "0, 1", expect = ACCEPTABLE, desc = "once, at the newest")
@Outcome(expect = FORBIDDEN, desc = "twice, at the old one, or nowhere")
@State
public class MovableSubscriptionTest {
  private final CountingLink old = new CountingLink();
  private final CountingLink renewed = new CountingLink();
  private volatile Transport newest = old;
  private final MovableSubscription listening =
      new MovableSubscription(() -> newest, "subject", message -> {});

  @Actor
  public void subscribe() {
    listening.resubscribe();
  }

  @Actor
  public void renew() {
    newest = renewed;
    listening.resubscribe();
  }

  @Arbiter
  public void count(II_Result result) {
    result.r1 = old.subscriptions.get();
    result.r2 = renewed.subscriptions.get();
  }

  private static final class CountingLink extends ForwardingTransport {
    private final AtomicInteger subscriptions = new AtomicInteger();

    CountingLink() {
      super(new FakeTransport());
    }

    @Override
    public Subscription subscribe(String to, Consumer<Incoming> receiver) {
      subscriptions.incrementAndGet();
      return subscriptions::decrementAndGet;
    }
  }
}
