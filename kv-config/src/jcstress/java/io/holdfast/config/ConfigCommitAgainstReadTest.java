package io.holdfast.config;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.support.CallingThreads;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.IIII_Result;

/**
 * Claim: a record that is read while another client commits both of its keys has both old values or
 * both new ones.
 */
@JCStressTest
@Outcome(id = "1, 1, 2, 2", expect = ACCEPTABLE, desc = "read before the commit")
@Outcome(id = "2, 2, 2, 2", expect = ACCEPTABLE, desc = "read after the commit")
@Outcome(expect = FORBIDDEN, desc = "half of the commit was visible, or it was missed")
@State
public class ConfigCommitAgainstReadTest {
  public record Range(int low, int high) {}

  private final CallingThreads threads = new CallingThreads();
  private final Bucket bucket =
      InMemoryStore.open(threads)
          .createBucketAsync(BucketConfig.of("b"))
          .toCompletableFuture()
          .join();
  private final ConfigValue<Range> range;

  public ConfigCommitAgainstReadTest() {
    write(1);
    range = ConfigView.on(bucket, ConfigOptions.on(threads)).bind("range", Range.class);
  }

  private void write(int value) {
    ConfigWriter.on(bucket).edit().put("range.low", value).put("range.high", value).commitAsync();
  }

  @Actor
  public void commit() {
    write(2);
  }

  @Actor
  public void read(IIII_Result result) {
    // One read is far quicker than a commit, so poll for the first state that differs.
    Range seen = range.get();
    for (int i = 0; i < 2_000 && seen.low == 1 && seen.high == 1; i++) {
      Thread.onSpinWait();
      seen = range.get();
    }
    result.r1 = seen.low;
    result.r2 = seen.high;
  }

  @Arbiter
  public void end(IIII_Result result) {
    result.r3 = range.get().low;
    result.r4 = range.get().high;
  }
}
