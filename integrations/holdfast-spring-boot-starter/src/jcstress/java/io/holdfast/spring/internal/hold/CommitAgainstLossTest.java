package io.holdfast.spring.internal.hold;

import io.holdfast.locks.LockLostException;
import java.util.List;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** A transaction begins its commit while its lock is lost. */
@JCStressTest
@Outcome(id = "true, false", expect = Expect.FORBIDDEN, desc = "committed, but reported as not")
@Outcome(expect = Expect.ACCEPTABLE, desc = "rolled back, or left to report its own result")
@State
public class CommitAgainstLossTest {
  private final GrantFixture fixture = new GrantFixture();
  private final GuardedTransaction transaction = new OpenTransactions().begin(List.of());

  public CommitAgainstLossTest() {
    transaction.join(fixture.grant);
  }

  @Actor
  public void commit(ZZ_Result result) {
    try {
      transaction.beginCommit();
      result.r1 = true;
    } catch (LockLostException rolledBack) {
      result.r1 = false;
    }
  }

  @Actor
  public void lose(ZZ_Result result) {
    fixture.held = false;
    result.r2 = fixture.grant.reachedCommit;
  }
}
