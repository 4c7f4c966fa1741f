package io.holdfast.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.config.ConfigView;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Fleet;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests live configuration on three nodes while one fails. */
@HoldfastTest
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("extended")
class ConfigOnAClusterTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final int CHANGES = 20;

  /** Written in one transaction, so always equal. */
  record Pair(int left, int right) {
    Pair {
      if (left != right) {
        throw new IllegalArgumentException("left " + left + " and right " + right + " differ");
      }
    }
  }

  @Test
  void shouldDeliverEveryChangeAcrossALeaderFailover(HoldfastCluster cluster) throws Exception {
    KeyValueStore store = cluster.store();
    var writer = ConfigWriter.on(store.createBucket(BucketConfig.of("settings")));
    try (var view = ConfigView.on(store, "settings", options -> options.instance("web-1"))) {
      view.ready(LONG);
      var pair = view.bind("pair", new Pair(0, 0));
      var seen = new CopyOnWriteArrayList<Integer>();
      pair.onChange((before, after) -> seen.add(after.left()));

      for (int i = 1; i <= CHANGES; i++) {
        if (i == CHANGES / 2) {
          cluster.stopLeader();
        }
        var next = new Pair(i, i);
        Eventually.once(
            LONG, UnavailableException.class, () -> writer.edit().put("pair", next).commit());
        Eventually.until(LONG, next + " after " + pair.get(), () -> pair.get().equals(next));
        assertEquals(Optional.empty(), pair.rejection());
        // Changes may be merged for a listener that is behind.
        Eventually.until(LONG, next + " heard", () -> seen.contains(next.left()));
      }

      List<Integer> all = IntStream.rangeClosed(1, CHANGES).boxed().toList();
      Eventually.until(LONG, all + " heard, not " + seen, () -> seen.equals(all));
      Eventually.until(
          LONG,
          "a report of what runs",
          () -> {
            var fleet = Fleet.of(store, "settings");
            return fleet.instances().stream().filter(fleet::isCurrent).count() == 1;
          });
    }
  }
}
