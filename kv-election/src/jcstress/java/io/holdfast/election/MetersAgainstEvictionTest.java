package io.holdfast.election;

import io.holdfast.election.internal.UsedMeters;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.support.CallingThreads;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Claim: a name that two clients use while its meters are being removed has a live gauge. */
@JCStressTest
@Outcome(id = "2", expect = Expect.ACCEPTABLE, desc = "both users are shown")
@Outcome(expect = Expect.FORBIDDEN, desc = "the gauge of a current user was removed or is stale")
@State
public class MetersAgainstEvictionTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final LocksOptions options = LocksOptions.on(new CallingThreads()).meters(registry);
  private final UsedMeters<String, String> first = client();
  private final UsedMeters<String, String> second = client();

  public MetersAgainstEvictionTest() {
    for (int i = 0; i < 64; i++) {
      first.use("e" + i, "user");
      first.release("e" + i, "user");
    }
    first.use("last", "user");
  }

  private UsedMeters<String, String> client() {
    return new UsedMeters<>(
        options,
        "name",
        (meters, users) -> {
          meters.gauge("users", "Users", Long::sum, users::size);
          return "";
        });
  }

  @Actor
  public void evict() {
    first.release("last", "user");
  }

  @Actor
  public void reuse() {
    second.use("e0", "user");
    first.use("e0", "user");
  }

  @Arbiter
  public void end(I_Result result) {
    var users = registry.find("users").tag("name", "e0").gauge();
    result.r1 = users == null ? -1 : (int) users.value();
  }
}
