package io.holdfast.samples;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.kv.store.InMemoryStore;
import java.util.concurrent.CountDownLatch;

/** Creates a key, updates it at a known revision, and watches it. */
public final class KeyValueSample {
  private KeyValueSample() {}

  /** Runs on a store in memory. */
  public static void main(String[] args) throws InterruptedException {
    try (var store = InMemoryStore.open()) {
      Bucket orders = store.openOrCreateBucket(BucketConfig.of("orders"));
      long revision = orders.create("orders.42", Bytes.utf8("new"));
      orders.update("orders.42", Bytes.utf8("paid"), revision);
      try {
        orders.update("orders.42", Bytes.utf8("cancelled"), revision);
      } catch (WrongRevisionException e) {
        System.out.println("the order has changed; read it again");
      }

      var seen = new CountDownLatch(1);
      Watch watch =
          orders.watch(
              WatchOptions.matching("orders.*"),
              entry -> {
                System.out.println(entry.key() + " is " + entry.value().utf8());
                seen.countDown();
              });
      seen.await();
      watch.close();
    }
  }
}
