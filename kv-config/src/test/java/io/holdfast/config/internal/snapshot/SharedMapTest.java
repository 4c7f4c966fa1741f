package io.holdfast.config.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SharedMapTest {
  @Test
  void shouldBehaveLikeASortedMap() {
    var random = new SplittableRandom(1);
    var model = new TreeMap<String, Integer>();
    SharedMap<Integer> map = SharedMap.empty();
    for (int step = 0; step < 300; step++) {
      var changes = new HashMap<String, Optional<Integer>>();
      int removals = step / 50 % 2 == 0 ? 1 : 10;
      for (int i = random.nextInt(step % 7 == 0 ? 900 : 4); i > 0; i--) {
        changes.put(
            "k" + random.nextInt(1_000),
            random.nextInt(10) < removals ? Optional.empty() : Optional.of(random.nextInt(3)));
      }
      var changed = new TreeSet<String>();
      changes.forEach((key, value) -> {
        Integer old = value.isPresent() ? model.put(key, value.get()) : model.remove(key);
        if (!value.equals(Optional.ofNullable(old))) {
          changed.add(key);
        }
      });

      SharedMap<Integer> next = map.with(changes);

      assertEquals(List.copyOf(model.entrySet()), List.copyOf(next.entrySet()));
      assertEquals(model, next);
      assertEquals(List.copyOf(changed), map.changedIn(next));
      assertEquals(List.copyOf(changed), next.changedIn(map));
      map = next;
    }
  }
}
