package io.holdfast.locks;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LL_Result;

/**
 * Claim: while a thread downgrades through the {@code Lock} view, another thread of the same client
 * never gets the write lock, and each thread sees only its own holds.
 */
@JCStressTest
@Outcome(id = "reads, refused", expect = ACCEPTABLE, desc = "the first thread locked first")
@Outcome(id = "refused, writes", expect = ACCEPTABLE, desc = "the second thread locked first")
@Outcome(expect = FORBIDDEN, desc = "the writer entered during the downgrade, or a count is wrong")
@State
public class DowngradeAgainstWriterTest {
  private final ThreadOwnedReadWriteLock lock = new TwoClients().first.readWriteLock("a").asLock();

  @Actor
  public void downgrade(LL_Result result) {
    if (lock.writeLock().tryLock()) {
      boolean reading = lock.readLock().tryLock();
      lock.writeLock().unlock();
      result.r1 = reading ? state() : "writer could not read";
    } else {
      result.r1 = state();
    }
  }

  @Actor
  public void write(LL_Result result) {
    boolean writing = lock.writeLock().tryLock();
    result.r2 = writing == lock.writeLock().isHeldByCurrentThread() ? state() : "wrong owner";
  }

  private String state() {
    return switch (lock.readLock().getHoldCount() + "/" + lock.writeLock().getHoldCount()) {
      case "0/0" -> "refused";
      case "1/0" -> "reads";
      case "0/1" -> "writes";
      default -> "wrong count";
    };
  }
}
