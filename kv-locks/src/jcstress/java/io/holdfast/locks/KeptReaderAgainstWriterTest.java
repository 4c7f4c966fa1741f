package io.holdfast.locks;

import io.holdfast.locks.internal.hold.HeldLock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/**
 * Two branches of a pipeline try the two sides of a lock whose write hold its transaction keeps.
 */
@JCStressTest
@Outcome(
    id = {"true, false", "false, true"},
    expect = Expect.ACCEPTABLE,
    desc = "one has the lock")
@Outcome(expect = Expect.FORBIDDEN, desc = "a writer beside a reader, or neither")
@State
public class KeptReaderAgainstWriterTest {
  private final ReadWriteLock lock = new TwoClients().first.readWriteLock("lock");
  private final HeldLock hold = (HeldLock) lock.writeLock().acquireAsync(TwoClients.TIMEOUT).join();
  private final Pipeline pipeline = new Pipeline(hold);
  private CompletableFuture<Optional<Hold>> reading;
  private CompletableFuture<Optional<Hold>> writing;

  public KeptReaderAgainstWriterTest() {
    hold.close();
  }

  @Actor
  public void reader() {
    reading = pipeline.call(List.of(), lock.readLock()::tryAcquireAsync);
  }

  @Actor
  public void writer() {
    writing = pipeline.call(List.of(), lock.writeLock()::tryAcquireAsync);
  }

  @Arbiter
  public void check(ZZ_Result result) {
    result.r1 = reading.getNow(Optional.empty()).isPresent();
    result.r2 = writing.getNow(Optional.empty()).isPresent();
  }
}
