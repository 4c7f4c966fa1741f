package io.holdfast.kv.internal.engine.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.watch.KeyFilter;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LiveEntriesTest {
  private final StateFixture state =
      StateFixture.with(BucketConfig.builder(StateFixture.BUCKET).history(5));

  @ParameterizedTest
  @ValueSource(ints = {300, 30_000})
  void shouldCaptureOnlyTheKeysUnderAPrefix(int keys) {
    fill(keys);
    state.put("g20.k0", "again");
    state.delete("g20.k1");

    LiveEntries found = capture("g20.>");

    assertTrue(found.isQuick());
    List<String> listed = found.listing().items().stream().map(Entry::key).toList();
    assertEquals(9, listed.size());
    assertEquals(List.of("g20.k9", "g20.k0"), listed.subList(7, 9));
  }

  @Test
  void shouldEndAScanThatIsAbandoned() {
    fill(3_000);
    var checks = new AtomicInteger();

    assertThrows(
        UnavailableException.class,
        () -> capture("*.k1").listing(key -> true, () -> checks.incrementAndGet() > 1));

    assertEquals(2, checks.get());
  }

  @Test
  void shouldNotCompareFewKeysWithManyFiltersInline() {
    fill(200);

    assertFalse(capture(wildcards(500)).isQuick());
  }

  @Test
  void shouldLimitTheFiltersOfListingsAndWatches() {
    String[] keys = IntStream.range(0, 65_537).mapToObj(i -> "k" + i).toArray(String[]::new);
    assertEquals(65_536, Names.checkFilters(Arrays.copyOf(keys, 65_536)).size());
    assertEquals(1_024, Names.checkFilters(wildcards(1_024)).size());

    assertRefused("the limit is 65536", () -> Names.checkFilters(keys));
    assertRefused("the limit is 1024", () -> Names.checkFilters(wildcards(1_025)));
    assertRefused(
        "the limit is 1024",
        () -> new WatchOptions(List.of(wildcards(1_025)), WatchOptions.Start.LATEST, true, true));
  }

  private static void assertRefused(String text, Executable call) {
    String message = assertThrows(InvalidArgumentException.class, call).getMessage();
    assertTrue(message.contains(text), message);
  }

  private static String[] wildcards(int count) {
    return IntStream.range(0, count).mapToObj(i -> "*.x" + i).toArray(String[]::new);
  }

  private void fill(int keys) {
    for (int i = 0; i < keys; i++) {
      state.put("g" + i / 10 + ".k" + i % 10, "v");
    }
  }

  private LiveEntries capture(String... filters) {
    return Objects.requireNonNull(
        state.machine.liveEntries(StateFixture.BUCKET, KeyFilter.of(List.of(filters))));
  }
}
