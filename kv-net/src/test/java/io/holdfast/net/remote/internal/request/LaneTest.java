package io.holdfast.net.remote.internal.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Headers;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Ttl;
import io.holdfast.net.remote.internal.request.Call.Lane;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LaneTest {
  private static final List<Condition> AT_ONE = List.of(new Condition.KeyAt("a", 1));
  private static final String ID = "0123456789abcdef".repeat(2);
  private static final Ttl TTL = Ttl.of(Duration.ofSeconds(10));

  @Test
  @Tag("G35")
  void shouldPrioritizeLeaseRenewalsAndLockReleases() {
    for (Operation operation :
        List.of(
            put("lease." + ID, Headers.of("Lease-Renewal", "1")),
            put("lock.a", Headers.of("Lock-Resting", "1")),
            new Operation.HandOver("lock.a", "queue.a.", Headers.NONE, TTL, TTL),
            purge("lease." + ID),
            purge("rw.a.held.reader." + ID),
            purge("semaphore.a.held." + ID + "-2"))) {
      assertEquals(Lane.RESERVED, Lane.of(List.of(operation), AT_ONE), operation::toString);
    }
  }

  @Test
  void shouldNotPrioritizeAnApplicationsWriteForItsForm() {
    for (Operation operation :
        List.of(
            put("session." + ID, Headers.NONE),
            put("lease." + ID, Headers.NONE),
            put("session.1", Headers.of("Lease-Renewal", "1")),
            new Operation.HandOver("job", "waiting.", Headers.NONE, TTL, TTL),
            Operation.Delete.of("queue." + ID),
            purge("lock.a"),
            purge("order." + ID))) {
      assertEquals(Lane.NORMAL, Lane.of(List.of(operation), AT_ONE), operation::toString);
    }
  }

  @Test
  void shouldNotPrioritizeAReleaseCombinedWithAnotherWrite() {
    assertEquals(Lane.NORMAL, Lane.of(List.of(purge("lease." + ID), purge("order")), AT_ONE));
  }

  @Test
  void shouldLimitAcquiresAndCancellations() {
    assertEquals(
        Lane.LOCKS, Lane.of(List.of(put("lock.a", Headers.of("Lock-Owner", "x"))), AT_ONE));
    assertEquals(Lane.LOCKS, Lane.of(List.of(purge("queue.a." + ID + "." + ID)), List.of()));
  }

  private static Operation put(String key, Headers headers) {
    return new Operation.Put(key, Bytes.EMPTY, headers, TTL, null, Operation.Rollup.NONE);
  }

  private static Operation purge(String key) {
    return new Operation.Purge(key, Headers.NONE, TTL);
  }
}
