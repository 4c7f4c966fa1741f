package io.holdfast.kv.internal.engine.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.holdfast.kv.watch.KeyFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SortedKeysTest {
  @Test
  void shouldFindTheSameKeysAsASortedSet() {
    var random = new SplittableRandom(1);
    var index = new SortedKeys();
    var model = new TreeSet<String>();
    for (int step = 0; step < 40_000; step++) {
      String key = "g" + random.nextInt(12) + "." + random.nextInt(3) + "." + random.nextInt(60);
      // Phases of growth and removal split chunks and empty them.
      if (step / 10_000 % 2 == 0 && model.add(key)) {
        index.add(key);
      } else if (model.remove(key)) {
        index.remove(key);
      }
      if (step % 50 == 0) {
        String prefix = key.substring(0, key.indexOf('.', random.nextInt(4)) + 1);
        var found = new ArrayList<String>();
        index.under(prefix, found::add);
        assertEquals(model.stream().filter(each -> each.startsWith(prefix)).toList(), found);
      }
    }
  }

  @Test
  void shouldAnswerForACrowdedPrefixOnlyWhileItHasAllKeys() {
    var index = new SortedKeys();
    var keys = IntStream.range(0, 2 * SortedKeys.MAX_SIBLINGS).mapToObj(i -> "a.b." + i).toList();
    keys.forEach(index::add);
    index.add("a.b.7.x");

    assertNull(index.candidates(KeyFilter.of("a.>"), Integer.MAX_VALUE));
    assertNull(index.candidates(KeyFilter.of("a.b.*"), Integer.MAX_VALUE));
    assertEquals(List.of("a.b.7.x"), List.copyOf(index.candidates(KeyFilter.of("a.b.7.>"), 10)));

    keys.subList(1, keys.size()).forEach(index::remove);
    index.add("a.b.new");

    assertEquals(
        List.of("a.b.0", "a.b.7.x", "a.b.new"),
        List.copyOf(index.candidates(KeyFilter.of("a.>"), 10)));
  }

  @Test
  void shouldVisitEachKeyOnceWhileItsChunkSplits() {
    var index = new SortedKeys();
    var keys = IntStream.range(100, 100 + SortedKeys.CHUNK_KEYS).mapToObj(i -> "a." + i).toList();
    keys.forEach(index::add);
    var found = new ArrayList<String>();

    index.under(
        "a.",
        key -> {
          if (found.isEmpty()) {
            index.add("a.0");
          }
          return found.add(key);
        });

    assertEquals(keys, found);
  }
}
