package io.holdfast.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.junit.HoldfastCluster;
import io.holdfast.junit.HoldfastProcess;
import io.holdfast.junit.HoldfastServer;
import io.holdfast.junit.HoldfastTest;
import io.holdfast.junit.HoldfastTime;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.KeyValueConfiguration;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the features of kv-junit, as a sample. */
@HoldfastTest
@Tag("extended")
class JUnitSampleTest {
  @Test
  void shouldServeTheOfficialNatsClient(HoldfastServer server, KeyValueStore store)
      throws Exception {
    var options = Options.builder().server(server.url()).connectionTimeout(Duration.ofSeconds(20));
    var nats = Nats.connect(options.build());
    nats.keyValueManagement().create(KeyValueConfiguration.builder().name("settings").build());
    nats.keyValue("settings").put("colour", "green");

    // The same store, accessed directly.
    var settings = store.bucket("settings");
    assertEquals("green", settings.get("colour").orElseThrow().value().utf8());
    nats.close();
  }

  @Test
  void shouldCollectEachInvoiceOnce(KeyValueStore store, Locks locks) throws Exception {
    var invoices = store.createBucket(BucketConfig.of("invoices"));
    try (var held = locks.mutex("invoice/42").acquire(Duration.ofSeconds(10))) {
      invoices.put("42", "paid under token " + held.token());
    }

    assertTrue(invoices.get("42").isPresent());
  }

  @Test
  void shouldNoticeALostLock(Locks locks, HoldfastTime time) throws Exception {
    var held = locks.mutex("invoice/42").acquire(Duration.ofSeconds(10));
    time.advance(Duration.ofHours(1));
    assertTrue(held.held());

    time.pause(Duration.ofMinutes(1));
    assertFalse(held.held());
  }

  @Test
  void shouldGrantALockToAnotherProcessWhenItsHolderIsPaused(
      HoldfastProcess a, HoldfastProcess b, HoldfastTime time) throws Exception {
    var first = a.locks().mutex("invoice/42").acquire(Duration.ofSeconds(10));
    a.pause();
    time.advance(Duration.ofMinutes(1));

    try (var second = b.locks().mutex("invoice/42").acquire(Duration.ofSeconds(10))) {
      time.advance(Duration.ofHours(1));
      a.resume();
      assertFalse(first.held());
      assertTrue(second.held());
    }
  }

  @Test
  void shouldApplyAWriteButReportItAsIndeterminateWhenTheReplyIsLost(HoldfastProcess process)
      throws Exception {
    var invoices = process.store().createBucket(BucketConfig.of("invoices"));
    process.dropNextAnswer("invoices");

    assertThrows(IndeterminateException.class, () -> invoices.put("42", "paid"));
    assertEquals("paid", invoices.get("42").orElseThrow().value().utf8());
  }

  @Test
  void shouldKeepServingAfterTheLeaderIsKilled(HoldfastCluster cluster) throws Exception {
    var settings = cluster.store().createBucket(BucketConfig.of("settings"));
    settings.put("colour", "green");

    cluster.killLeader();
    assertEquals("green", settings.get("colour").orElseThrow().value().utf8());
  }
}
