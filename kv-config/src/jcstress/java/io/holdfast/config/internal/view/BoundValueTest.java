package io.holdfast.config.internal.view;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.config.Codec;
import io.holdfast.config.internal.binding.KeyReader;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.config.internal.snapshot.StoredValue;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.internal.time.ListenerCall;
import io.holdfast.kv.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LL_Result;

/**
 * Tests that a caller who adds a listener and then reads the old value is notified of the new one.
 */
@JCStressTest
@Outcome(id = "old, new", expect = ACCEPTABLE, desc = "read before the change, and notified")
@Outcome(id = "new, new", expect = ACCEPTABLE, desc = "read after the change, and notified")
@Outcome(id = "new, nothing", expect = ACCEPTABLE, desc = "read after the change")
@Outcome(expect = FORBIDDEN, desc = "the change was missed")
@State
public class BoundValueTest {
  private final BoundValue<String> value =
      new BoundValue<>(
          new KeyReader<>("k", Codec.text(), "old"),
          ConfigListener.NONE,
          new ListenerCall("configuration 'k'", Clock.SYSTEM),
          new Mailbox(Runnable::run),
          Clock.SYSTEM,
          new FirstAnswer(Clock.SYSTEM, Duration.ZERO),
          () -> new UnavailableException("not loaded"));

  private volatile String told = "nothing";

  public BoundValueTest() {
    value.update(Snapshots.EMPTY, true).run();
  }

  @Actor
  public void change() {
    var items = new TreeMap<>(Map.of("k", new StoredValue(1, Bytes.utf8("new"))));
    value.update(Snapshots.create(1, items), true).run();
  }

  @Actor
  public void listen(LL_Result result) {
    value.onChange((before, after) -> told = after);
    result.r1 = value.get();
  }

  @Arbiter
  public void end(LL_Result result) {
    result.r2 = told;
  }
}
