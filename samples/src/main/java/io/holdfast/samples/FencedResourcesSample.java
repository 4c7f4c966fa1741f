package io.holdfast.samples;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.locks.GuardedBucket;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.fencing.FencedBucket;
import io.holdfast.node.HoldfastNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Shows fencing for a database table, an HTTP service, files, a message queue and buckets. In each
 * case a former holder writes after the mutex has passed to a new one.
 */
public final class FencedResourcesSample {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private FencedResourcesSample() {}

  /** Runs the sample. */
  public static void main(String[] args) throws Exception {
    Path folder = Files.createTempDirectory("holdfast-sample");
    try (var node = HoldfastNode.builder().memory().start()) {
      run(node.store(), folder).forEach(System.out::println);
    }
  }

  /** Writes to one resource and describes the outcome. */
  private interface Write {
    String under(MutexHandle held) throws Exception;
  }

  /** Returns the outcome of the former holder's late write to each resource. */
  static List<String> run(KeyValueStore store, Path folder) throws Exception {
    try (var locks = Locks.on(store);
        var printer = new PrinterService();
        var database = DriverManager.getConnection("jdbc:h2:mem:")) {
      var invoices = new InvoiceTable(database);
      var reports = new ReportFolder(folder);
      var payments = new PaymentQueue();
      Bucket settings = store.createBucket(BucketConfig.of("sample-guards"));
      try (var statement = database.createStatement()) {
        statement.execute("CREATE TABLE payment (text VARCHAR(80))");
      }
      List<Write> writes =
          List.of(
              held -> {
                invoices.pay(42, held);
                return "paid";
              },
              held -> {
                invoices.archivePaid(held);
                return "archived";
              },
              held -> PrinterService.print(printer.url(), "a page", held),
              held -> {
                reports.write("by " + held.token(), held);
                return "the report is still " + Files.readString(reports.newest().orElseThrow());
              },
              held -> {
                payments.send("10 EUR", held);
                return payments.receive(database);
              },
              held -> {
                setRate(settings, held);
                return "set";
              },
              held -> {
                countRun(store.bucket("locks"), held);
                return "counted";
              });
      return asTheEarlierHolder(locks, writes);
    }
  }

  private static List<String> asTheEarlierHolder(Locks locks, List<Write> writes) throws Exception {
    MutexHandle earlier = locks.mutex("month-end").acquire(TIMEOUT);
    // Eviction simulates a pause that outlasts the lease.
    var holder = locks.status("month-end").holder().orElseThrow();
    locks.evictAsync("month-end", holder).join();
    MutexHandle later = locks.mutex("month-end").acquire(TIMEOUT);
    var outcomes = new ArrayList<String>();
    for (Write write : writes) {
      write.under(later);
      try {
        outcomes.add(write.under(earlier));
      } catch (HoldfastException refused) {
        outcomes.add(String.valueOf(refused.getMessage()));
      }
    }
    return outcomes;
  }

  /** Fences a write to any bucket by storing the token with the value and comparing it. */
  static void setRate(Bucket settings, Hold held) throws InterruptedException {
    new FencedBucket(settings).put("rate", held.token(), Bytes.utf8("1.19"));
  }

  /** Guards a write to the lock bucket: the store checks atomically that the lock is held. */
  static void countRun(Bucket locks, MutexHandle held) throws InterruptedException {
    var count = Transaction.always().then(Operation.Put.of("runs", Bytes.utf8("11"))).build();
    new GuardedBucket(locks, held).commit(count);
  }
}
