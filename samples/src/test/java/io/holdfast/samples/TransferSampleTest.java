package io.holdfast.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.store.InMemoryStore;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class TransferSampleTest {
  @Test
  void shouldNeitherLoseNorOverdrawMoneyInConcurrentTransfers() throws Exception {
    var threads = Executors.newFixedThreadPool(4);
    try (var store = InMemoryStore.open()) {
      Bucket accounts = store.createBucket(BucketConfig.of("accounts"));
      accounts.put("a", "500");
      accounts.put("b", "0");
      Callable<Boolean> transfer = () -> TransferSample.transfer(accounts, "a", "b", 1);

      int committed = 0;
      for (var result : threads.invokeAll(Collections.nCopies(600, transfer))) {
        committed += result.get() ? 1 : 0;
      }

      assertEquals(500, committed);
      assertEquals(0, TransferSample.balance(accounts.get("a").orElseThrow()));
      assertEquals(500, TransferSample.balance(accounts.get("b").orElseThrow()));
    } finally {
      threads.shutdownNow();
    }
  }
}
