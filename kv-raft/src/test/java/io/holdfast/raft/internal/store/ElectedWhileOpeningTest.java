package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.engine.jraft.ConsensusGroups;
import io.holdfast.raft.internal.listener.StorageListener;
import io.holdfast.testkit.Eventually;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sole voter can elect itself before the call that opens its group returns. */
@Tag("extended")
class ElectedWhileOpeningTest {
  private final AtomicInteger batches = new AtomicInteger();
  private final CompletableFuture<Integer> batchesWhenElected = new CompletableFuture<>();

  @Test
  void shouldDispatchNothingUntilTheGroupIsOpen(@TempDir Path folder) throws Exception {
    var listener =
        new StorageListener() {
          @Override
          public void batched(int commands, long bytes) {
            batches.incrementAndGet();
          }
        };
    try (var cluster = new TestCluster(folder, 1)) {
      cluster.openGroupsWith((settings, storage, link, background, replica) -> {
        var group = ConsensusGroups.open(settings, storage, link, background, observe(replica));
        assertDoesNotThrow(() -> Eventually.within(TestCluster.LONG, batchesWhenElected));
        return group;
      });

      cluster.begin(options -> options.listener(listener));

      assertEquals(0, batchesWhenElected.get());
      cluster.createBucket("b");
      assertEquals(1, cluster.store(1).bucket("b").put("key", "value"));
    }
  }

  private Replica observe(Replica replica) {
    return (Replica)
        Proxy.newProxyInstance(
            Replica.class.getClassLoader(),
            new Class<?>[] {Replica.class},
            (proxy, method, arguments) -> {
              Object result = method.invoke(replica, arguments);
              if (method.getName().equals("leading")) {
                batchesWhenElected.complete(batches.get());
              }
              return result;
            });
  }
}
