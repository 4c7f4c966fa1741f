package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.simulation.support.ForwardingScheduler;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Tests listeners that are added during a notification. */
class ListenerOrderTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Calls listeners while the change is still being published, as a fast thread would. */
  private static final class AtOnce extends ForwardingScheduler {
    AtOnce(Scheduler timers) {
      super(timers);
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }
  }

  @Test
  void shouldNotDeliverAChangeToAListenerAddedDuringThatChange() throws Exception {
    try (var threads = ThreadScheduler.create("listener-order");
        var store = InMemoryStore.open(threads);
        var view =
            ConfigView.on(
                store.createBucket(BucketConfig.of("settings")),
                ConfigOptions.on(new AtOnce(threads)))) {
      view.ready(TIMEOUT);
      var heard = new CopyOnWriteArrayList<Long>();
      var value = view.value("a", 0);
      value.onChange((before, after) -> {
        if (after == 1) {
          view.onChange("a", diff -> heard.add(diff.to()));
        }
      });

      var settings = store.bucket("settings");
      settings.put("a", "1");
      Eventually.until(TIMEOUT, "the first change", () -> value.get() == 1);
      long second = settings.put("a", "2");

      Eventually.until(TIMEOUT, "a change", () -> !heard.isEmpty());
      assertEquals(List.of(second), heard);
    }
  }
}
