package io.holdfast.net.remote.internal.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Ttl;
import io.holdfast.net.remote.internal.request.Call.Lane;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LaneTest {
  private static final List<Condition> AT_ONE = List.of(new Condition.KeyAt("a", 1));
  private static final Operation DELETE = Operation.Delete.of("a");
  private static final Operation LEASE =
      Operation.Put.of("a", Bytes.EMPTY).withTtl(Ttl.of(Duration.ofSeconds(10)));
  private static final Operation TICKET =
      Operation.Put.of("b", Bytes.EMPTY).ownedBy(new LeaseRef("lease", 7));

  @Test
  @Tag("G35")
  void shouldPrioritizeLeaseRenewalsAndLockReleases() {
    assertEquals(Lane.RESERVED, Lane.of(List.of(LEASE), AT_ONE));
    assertEquals(Lane.RESERVED, Lane.of(List.of(DELETE), AT_ONE));
  }

  @Test
  void shouldNotPrioritizeWritesThatAddData() {
    assertEquals(Lane.NORMAL, Lane.of(List.of(LEASE), List.of()));
    assertEquals(Lane.NORMAL, Lane.of(List.of(TICKET), List.of(new Condition.KeyAbsent("b"))));
    assertEquals(Lane.NORMAL, Lane.of(List.of(LEASE, TICKET), AT_ONE));
  }

  @Test
  void shouldNotPrioritizeAnUnconditionalDelete() {
    assertEquals(Lane.NORMAL, Lane.of(List.of(DELETE), List.of()));
  }
}
