package io.holdfast.samples.orders;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.spring.CurrentToken;
import io.holdfast.spring.DistributedLock;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Changes orders, one instance at a time. */
@RestController
class Orders {
  private final KeyValueStore store;

  Orders(KeyValueStore store) {
    this.store = store;
  }

  record Receipt(int items, String token) {}

  @PostMapping("/orders/{id}/items")
  @DistributedLock(name = "order:#{#id}")
  Receipt addItem(@PathVariable long id, @RequestParam(defaultValue = "0") long workMillis)
      throws InterruptedException {
    return new Receipt(increment("items." + id, workMillis), CurrentToken.get().toString());
  }

  /** Would lose updates without the lock. The pause stands for a call to another system. */
  private int increment(String key, long workMillis) throws InterruptedException {
    Bucket orders = store.openOrCreateBucket(BucketConfig.of("orders"));
    int items = orders.get(key).map(entry -> Integer.parseInt(entry.value().utf8())).orElse(0) + 1;
    System.out.println("adding item " + items + " for " + workMillis + " ms");
    Thread.sleep(workMillis);
    orders.put(key, Integer.toString(items));
    return items;
  }
}
