package io.holdfast.samples;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.ConfigView;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Locks;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the result of each sample. */
@Tag("extended")
class SamplesTest {
  @Test
  void shouldWriteUnderTheMutex(@TempDir Path directory) throws InterruptedException {
    var storage = new MutexSample.FencedStorage();
    MutexSample.run(directory.resolve("data"), storage);
    MutexSample.run(directory.resolve("data"), storage);

    assertEquals(List.of("paid", "paid"), storage.accepted());
  }

  @Test
  void shouldRunTheReadmeExamplesAndApplyTheDocumentedPoolSize() throws InterruptedException {
    var storage = new MutexSample.FencedStorage();
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      node.store().createBucket(BucketConfig.of("app-settings")).put("limits.parallel", "16");

      ReadmeSample.run(
          node.url().orElseThrow(),
          storage,
          pool ->
              assertDoesNotThrow(() ->
                  Eventually.until(
                      Duration.ofSeconds(30),
                      "the pool has 16 threads",
                      () -> pool.getCorePoolSize() == 16)));

      assertEquals(
          Bytes.utf8("paid"), node.store().bucket("sample-orders").get("42").orElseThrow().value());
    }

    assertEquals(List.of("paid"), storage.accepted());
  }

  @Test
  void shouldUseEveryRecipeOverOneConnection() throws InterruptedException {
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      String said = ConnectSample.run(node.url().orElseThrow());

      assertTrue(said.startsWith("'sample-connect' is held"), said);
      assertTrue(said.contains("Holdfast server at " + node.url().orElseThrow()), said);
    }
  }

  @Test
  void shouldRunTheReadWriteLockAndSemaphoreSample() throws Exception {
    var prices = new SharedLocksSample.Prices();
    var printer = new SharedLocksSample.Printer();
    try (var node = HoldfastNode.builder().memory().start()) {
      SharedLocksSample.run(node.store(), prices, printer);
    }

    assertEquals(101, printer.announced());
    assertEquals(6, printer.printed());
    assertTrue(printer.most() <= 2, () -> printer.most() + " exports ran at once");
  }

  @Test
  void shouldKeepTheBackupLockForItsMinimumHoldTime() throws InterruptedException {
    var archive = new HoldTimesSample.Archive();
    try (var node = HoldfastNode.builder().memory().start();
        var locks = Locks.on(node.store())) {
      HoldTimesSample.backUp(locks, archive);

      assertFalse(HoldTimesSample.canBegin(node.store()), "taken for a minute");
    }

    assertEquals(List.of("accounts", "invoices", "payments"), archive.copied());
  }

  @Test
  void shouldRunTheBarrierAndLatchSample() throws Exception {
    var bank = new BarrierAndLatchSample.Bank();
    try (var node = HoldfastNode.builder().memory().start()) {
      assertTrue(BarrierAndLatchSample.run(node.store(), bank));
    }

    assertEquals(Map.of("anna", 0, "ben", 0, "cleo", 0), bank.balances());
  }

  @Test
  void shouldUseOneFencingTokenPerLeadershipInTheLeaderSample() throws InterruptedException {
    try (var node = HoldfastNode.builder().memory().start()) {
      var first = LeaderSample.run(node.store(), new LeaderSample.Work(2));
      var second = LeaderSample.run(node.store(), new LeaderSample.Work(2));

      assertEquals(first.get(0), first.get(1));
      assertTrue(second.get(0).isAfter(first.get(0)));
    }
  }

  @Test
  void shouldReadTheWrittenPriceInTheCacheSample() throws InterruptedException {
    try (var node = HoldfastNode.builder().memory().start();
        var threads = ThreadScheduler.create("test")) {
      var prices = node.store().createBucket(BucketConfig.of("prices"));

      assertEquals("12.50", CacheSample.run(prices, threads));
    }
  }

  @Test
  void shouldFailOverToTheNextCollectorWhenOneStops() throws InterruptedException {
    try (var node = HoldfastNode.builder().memory().start()) {
      var mail = CollectorSample.run(node.store());

      assertEquals(
          List.of("host-1:8080", "host-2:8080"),
          mail.stream().map(CollectorSample.Mail::by).toList());
      assertTrue(mail.get(1).epoch().isAfter(mail.get(0).epoch()));
    }
  }

  @Test
  void shouldResizeThePoolWhenItsSettingChanges() throws Exception {
    var resized = new CompletableFuture<Integer>();
    var pool =
        new ThreadPoolExecutor(1, 64, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(100)) {
          @Override
          public void setCorePoolSize(int size) {
            super.setCorePoolSize(size);
            if (size == 16) {
              resized.complete(size);
            }
          }
        };
    try (var node = HoldfastNode.builder().memory().start()) {
      Bucket bucket = node.store().createBucket(BucketConfig.of("settings"));
      try (var config = ConfigView.on(bucket)) {
        ConfigSample.follow(config, pool);
        bucket.put("limits.parallel", "16");

        assertEquals(16, resized.get(10, TimeUnit.SECONDS));
      }
    }
    pool.shutdown();
  }

  @Test
  void shouldCollectAnInvoiceOnceWhenTwoInstancesCompete() throws Exception {
    var ledger =
        new Ledger() {
          private final CyclicBarrier bothHaveLooked = new CyclicBarrier(2);

          // Gives the other instance every chance to look before this one pays.
          @Override
          boolean isPaid(String invoice) {
            boolean paid = super.isPaid(invoice);
            try {
              bothHaveLooked.await(300, TimeUnit.MILLISECONDS);
            } catch (TimeoutException
                | BrokenBarrierException
                | InterruptedException theMutexHolds) {
              // The other one waits for the mutex meanwhile, as it should.
            }
            return paid;
          }
        };
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      InvoiceSample.run(node.url().orElseThrow(), ledger, List.of("A-1"));
    }

    assertEquals(1, ledger.payments().size(), () -> ledger.payments().toString());
  }

  @Test
  void shouldRejectStaleTokensInTheLedger() {
    var ledger = new Ledger();
    ledger.pay("A-1", new FencingToken(1, 7), "second");

    assertThrows(
        IllegalStateException.class, () -> ledger.pay("A-1", new FencingToken(1, 6), "first"));
    ledger.pay("A-2", new FencingToken(1, 6), "first");
    assertEquals(2, ledger.payments().size());
  }

  @Test
  void shouldLoseAnUpdateOnlyWithoutFencing() throws SQLException {
    assertEquals(10, FencingSample.run(new FencingSample.OpenAccount()));
    try (var database = DriverManager.getConnection("jdbc:h2:mem:")) {
      assertEquals(15, FencingSample.run(new FencingSample.FencedAccount(database)));
    }
  }

  @Test
  void shouldRejectAStaleHolderAtEveryFencedResource(@TempDir Path folder) throws Exception {
    try (var node = HoldfastNode.builder().memory().start()) {
      var outcomes = FencedResourcesSample.run(node.store(), folder);

      var expected =
          List.of(
              "'invoice 42' refuses",
              "'holdfast_fence invoices' refuses",
              "412 'printer' refuses",
              "the report is still by ",
              "10 EUR dropped as stale",
              "'sample-guards/rate' refuses",
              "lock 'month-end'");
      assertEquals(expected.size(), outcomes.size(), outcomes.toString());
      for (int i = 0; i < expected.size(); i++) {
        assertTrue(outcomes.get(i).startsWith(expected.get(i)), outcomes.toString());
      }
      String writer = outcomes.get(3).substring(expected.get(3).length());
      assertTrue(outcomes.get(0).contains("it has seen " + writer), outcomes.toString());
    }
  }

  @Test
  void shouldRunEachTickOnceAcrossALeaderChange() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      var readings = ScheduleSample.run(node.url().orElseThrow(), node.store());

      var times = readings.stream().map(ScheduleSample.Reading::time).toList();
      assertEquals(times.stream().sorted().distinct().toList(), times);
      String killed = readings.get(2).by();
      String last = readings.get(readings.size() - 1).by();
      assertNotEquals(killed, last, () -> killed + " was killed: " + readings);
    }
  }
}
