package io.holdfast.locks.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LocksOptions;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class LateCapabilitiesTest {
  private volatile boolean connected;

  @Test
  void shouldCreateTheBucketWithTheCapabilitiesOfTheConnectedServer() throws Exception {
    try (var scheduler = ThreadScheduler.create("test");
        var server = InMemoryStore.open()) {
      var store =
          (KeyValueStore)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {KeyValueStore.class},
                  (proxy, method, arguments) -> {
                    if (method.getName().equals("capabilities")) {
                      return new Capabilities(
                          "late", !connected, !connected, TtlPrecision.MILLIS, Durability.UNKNOWN);
                    }
                    connected = true;
                    return method.invoke(server, arguments);
                  });
      var options = LocksOptions.on(scheduler);

      Bucket bucket = Waiting.on(LockBucket.open(store, options));

      assertEquals(options.leaseTtl(), bucket.status().config().ttl());
    }
  }
}
