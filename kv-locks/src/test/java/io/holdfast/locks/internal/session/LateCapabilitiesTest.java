package io.holdfast.locks.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.support.ForwardingStore;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LateCapabilitiesTest {
  private volatile boolean connected;

  @Test
  void shouldCreateTheBucketWithTheCapabilitiesOfTheConnectedServer() throws Exception {
    try (var scheduler = ThreadScheduler.create("test");
        var server = InMemoryStore.open()) {
      var store =
          new ForwardingStore(server) {
            @Override
            public Capabilities capabilities() {
              return new Capabilities(
                  "late", !connected, !connected, TtlPrecision.MILLIS, Durability.UNKNOWN);
            }

            @Override
            protected <T> CompletionStage<T> send(Supplier<CompletionStage<T>> request) {
              connected = true;
              return request.get();
            }
          };
      var options = LocksOptions.on(scheduler);

      Bucket bucket = Waiting.on(LockBucket.open(store, options));

      assertEquals(options.leaseTtl(), bucket.status().config().ttl());
    }
  }
}
