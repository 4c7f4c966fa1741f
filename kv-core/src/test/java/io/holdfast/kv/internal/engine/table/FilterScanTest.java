package io.holdfast.kv.internal.engine.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketId;
import io.holdfast.kv.watch.KeyFilter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FilterScanTest {
  private final EntryTable table =
      new EntryTable(new BucketId("bucket", 1), BucketConfig.of("bucket"), Instant.EPOCH);
  private long revision;

  @ParameterizedTest
  @ValueSource(ints = {500, 50_000})
  void shouldVisitFewOtherEntriesInABucketOfAnySize(int keys) {
    for (int i = 0; i < keys; i++) {
      put("g" + i / 10 + ".k" + i % 10, 1);
    }
    var filter = KeyFilter.of(List.of("g20.>", "g30.k1"));
    var scan = new FilterScan(filter, table.published());

    assertEquals(11, revisions(scan, 1).size());
    assertEquals(32, scan.misses());
    assertTrue(table.isShortScan(0, filter));
    assertEquals(keys < BucketView.SHORT_SCAN, table.isShortScan(0, KeyFilter.of("*.k1")));
  }

  @Test
  void shouldFindWhatAWalkFindsWhileTheTableChanges() {
    var random = new SplittableRandom(1);
    var filter = KeyFilter.of(List.of("g7.*.x", "g7.1.>", "g9.>", "g11.0.x", "plain"));
    for (int round = 0; round < 30; round++) {
      var scan = new FilterScan(filter, table.published());
      for (int look = 0; look < 5; look++) {
        long from = random.nextLong(revision + 1) + 1;
        var expected = new ArrayList<Long>();
        table.forEachEntry(each -> {
          if (each.revision() >= from && filter.matches(each.key())) {
            expected.add(each.revision());
          }
        });
        assertEquals(expected, revisions(scan, from));
        for (int i = 0; i < 40; i++) {
          change(random);
        }
      }
    }
  }

  private void change(SplittableRandom random) {
    String key =
        random.nextInt(200) == 0
            ? "plain"
            : "g"
                + random.nextInt(200)
                + "."
                + random.nextInt(3)
                + (random.nextBoolean() ? ".x" : ".y");
    KeyTrace trace = table.trace(key);
    if (trace != null && random.nextInt(4) == 0) {
      table.remove(trace, trace.newest(), revision);
    } else {
      put(key, 3);
    }
  }

  private void put(String key, int history) {
    StoredEntry entry = Stored.entry(key, ++revision);
    KeyTrace trace = table.trace(key);
    if (trace == null) {
      table.insert(entry);
    } else {
      table.append(trace, entry, Math.max(0, trace.count() + 1 - history));
    }
    table.publish(table.config(), revision);
  }

  private static List<Long> revisions(EntryScan scan, long from) {
    var found = new ArrayList<Long>();
    for (StoredEntry next = scan.next(from, Long.MAX_VALUE);
        next != null;
        next = scan.next(next.revision() + 1, Long.MAX_VALUE)) {
      found.add(next.revision());
    }
    return found;
  }
}
