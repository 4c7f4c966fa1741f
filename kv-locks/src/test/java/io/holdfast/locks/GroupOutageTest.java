package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bytes;
import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a group's observer receives when the store returns. */
@Tag("extended")
class GroupOutageTest {
  private final SimulatedWorld world = SimulatedWorld.of(5);
  private final List<String> events = new ArrayList<>();
  private final SimulatedClient dying = world.client("dying");
  private final Group observed = group(world.client("observer"));

  private Group group(SimulatedClient client) {
    var options = LocksOptions.on(client.scheduler()).random(world.randomForScript());
    return Leases.on(client.store(), options).group("web");
  }

  private void joinAndObserve() {
    world.faults(FaultPlan.HARSH.withoutLosses());
    var unused = group(dying).joinAsync(Bytes.utf8("dying"));
    for (int i = 0; i < 10; i++) {
      unused = group(world.client("member " + i)).joinAsync(Bytes.utf8("running"));
    }
    observed.observe(new GroupTest.Recorder(events));
    world.time().advance(TTL);
    assertEquals(11, events.size());
    events.clear();
  }

  @ParameterizedTest
  @ValueSource(ints = {8, 12, 20, 300})
  void shouldReportOnlyTheDeadMemberAfterAnOutage(int seconds) {
    joinAndObserve();

    world.server().restart(Duration.ofSeconds(seconds));
    dying.scheduler().kill();
    world.time().advance(TTL.multipliedBy(3).plusSeconds(seconds));

    assertEquals(List.of("-dying"), events);
  }

  @Test
  void shouldReportOnlyTheDeadMemberAfterTheGroupsBucketIsDeleted() {
    joinAndObserve();

    var _ = world.server().store().deleteBucketAsync(Leases.BUCKET);
    dying.scheduler().kill();
    world.time().advance(TTL.multipliedBy(3));

    assertEquals(List.of("-dying"), events);
  }
}
