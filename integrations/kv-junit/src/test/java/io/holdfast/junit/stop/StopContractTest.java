package io.holdfast.junit.stop;

import io.holdfast.junit.stop.StopScenario.Stage;
import io.holdfast.junit.stop.StopScenario.Stop;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Crosses every recipe with every way to stop, at every stage. Afterwards nothing remains in the
 * store, and the next caller is served.
 */
@Tag("extended")
class StopContractTest {
  /** Scenarios mostly wait, so many run at once. */
  private static final int CONCURRENCY = 16;

  private interface Runner {
    void run(StopScenario scenario) throws Exception;
  }

  @TestFactory
  Stream<DynamicTest> shouldLeaveNoKeysInAnEmbeddedStoreAfterAnyKindOfStop() {
    var store = MemoryStore.open();
    // Closing an embedded store leaves no store to check.
    return all(
            EnumSet.complementOf(EnumSet.of(Stop.STORE_CLOSE)),
            scenario -> scenario.run(store, store, () -> {}))
        .onClose(store::close);
  }

  @TestFactory
  Stream<DynamicTest> shouldLeaveNoKeysInARemoteStoreAfterAnyKindOfStop() throws Exception {
    var node = HoldfastNode.builder().memory().listen(0).start();
    var options = RemoteOptions.to(node.url().orElseThrow()).build();
    KeyValueStore shared = RemoteStore.connect(options);
    return all(
            EnumSet.allOf(Stop.class),
            scenario -> {
              KeyValueStore own = RemoteStore.connect(options);
              scenario.run(shared, own, own::close);
            })
        .onClose(shared::close)
        .onClose(node::close);
  }

  private static Stream<DynamicTest> all(Set<Stop> stops, Runner runner) {
    var pool = Executors.newFixedThreadPool(CONCURRENCY);
    List<DynamicTest> tests = new ArrayList<>();
    for (Recipe recipe : Recipe.values()) {
      for (Stop stop : stops) {
        for (Stage stage : Stage.values()) {
          var scenario = new StopScenario(recipe, stop, stage);
          var result =
              pool.submit(() -> {
                runner.run(scenario);
                return scenario;
              });
          tests.add(DynamicTest.dynamicTest(scenario.toString(), result::get));
        }
      }
    }
    pool.shutdown();
    return tests.stream();
  }
}
