package io.holdfast.spring.internal.hold;

import java.util.List;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZZ_Result;

/** A transaction joins a grant while its last call exits. */
@JCStressTest
@Outcome(
    id = "true, false, true",
    expect = Expect.ACCEPTABLE,
    desc = "kept until the transaction ends")
@Outcome(id = "false, true, true", expect = Expect.ACCEPTABLE, desc = "released first")
@Outcome(expect = Expect.FORBIDDEN, desc = "released under a transaction, or never")
@State
public class JoinAgainstLastExitTest {
  private final Grant grant = new GrantFixture().grant;
  private final GuardedTransaction transaction = new OpenTransactions().begin(List.of());

  @Actor
  public void join(ZZZ_Result result) {
    result.r1 = transaction.join(grant);
  }

  @Actor
  public void exit() {
    grant.exit();
  }

  @Arbiter
  public void outcome(ZZZ_Result result) {
    result.r2 = grant.idle().isDone();
    transaction.end().forEach(Grant::exit);
    result.r3 = grant.idle().isDone();
  }
}
