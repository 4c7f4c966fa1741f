package io.holdfast.kv.internal.engine.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.store.InMemoryStore;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RangeReadTest {
  @Test
  void shouldMatchAFullListingDuringRandomPutsAndDeletes() throws Exception {
    var random = new SplittableRandom(1);
    try (var store = InMemoryStore.open()) {
      Bucket bucket = store.createBucket(BucketConfig.builder("b").history(3).build());
      for (int step = 0; step < 4_000; step++) {
        String key = "q." + random.nextInt(2) + "." + random.nextInt(30);
        boolean growing = step / 500 % 2 == 0;
        long revision =
            growing && random.nextInt(5) > 0 ? bucket.put(key, "v") : bucket.delete(key);
        long bound = Math.max(0, revision - random.nextInt(60));
        var ranges =
            List.of(
                KeyRange.oldest("q.", 3),
                KeyRange.newest("q.0.", 2).before(bound),
                KeyRange.oldest("q.1.", 128).before(bound),
                KeyRange.key(key));

        assertEquals(
            RangeResult.selectAll(ranges, bucket.entries()), bucket.ranges(ranges), "step " + step);
      }
    }
  }

  @Test
  void shouldRejectInvalidRanges() {
    assertThrows(InvalidArgumentException.class, () -> KeyRange.oldest("q", 1));
    assertThrows(InvalidArgumentException.class, () -> KeyRange.oldest("q.*.", 1));
    assertThrows(InvalidArgumentException.class, () -> KeyRange.oldest("q.", 129));
    assertThrows(InvalidArgumentException.class, () -> KeyRange.key("q.>"));
    assertThrows(InvalidArgumentException.class, () -> KeyRange.key("q").before(-1));
    assertThrows(InvalidArgumentException.class, () -> KeyRange.checkAll(List.of()));
  }
}
