package io.holdfast.config;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.simulation.support.CallingThreads;
import io.holdfast.simulation.support.ForwardingScheduler;
import java.time.Duration;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LLL_Result;

/** Tests that a value which is bound while its key changes ends at the new value. */
@JCStressTest
@Outcome(id = "1, 2, 2", expect = ACCEPTABLE, desc = "bound before the change")
@Outcome(id = "2, 2, 2", expect = ACCEPTABLE, desc = "bound after the change")
@Outcome(expect = FORBIDDEN, desc = "the change was missed")
@State
public class ValueAgainstChangeTest {
  private final LocalStore store = MemoryStore.open(new CallingThreads());
  private final ConfigView view;
  private ConfigValue<String> value;

  public ValueAgainstChangeTest() {
    store.submit(new Command.CreateBucket(BucketConfig.of("b"))).join();
    put("1");
    var bucket = store.bucketAsync("b").toCompletableFuture().join();
    view = ConfigView.on(bucket, ConfigOptions.on(new AtOnce()).keys("k"));
  }

  /** Runs tasks on the calling thread, except for the periodic checks, which are due much later. */
  private static final class AtOnce extends ForwardingScheduler {

    AtOnce() {
      super(new CallingThreads());
    }

    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
      if (delay.compareTo(ConfigOptions.on(this).checkInterval()) < 0) {
        task.run();
      }
      return () -> {};
    }

    @Override
    public Cancellation repeat(Duration period, Runnable task) {
      return () -> {};
    }
  }

  private void put(String text) {
    store.submit(Command.Write.of("b", Operation.Put.of("k", Bytes.utf8(text))));
  }

  @Actor
  public void change() {
    put("2");
  }

  @Actor
  public void ask(LLL_Result result) {
    value = view.value("k", Codec.text(), "default");
    result.r1 = value.get();
  }

  @Arbiter
  public void end(LLL_Result result) {
    result.r2 = value.get();
    result.r3 = view.get("k").orElse("nothing");
  }
}
