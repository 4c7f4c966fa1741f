package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.internal.naming.HiddenWrites;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.SimilarKeys;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A write is refused if another form of its setting would hide it. */
class HiddenWritesTest {
  private final ConfigWorld world = new ConfigWorld();
  private final ConfigWriter writer = ConfigWriter.on(world.bucket);

  private ConfigEdit edit(String written, String stored) {
    List.of(stored.split(" ", -1)).forEach(key -> world.put(key, "old"));
    return writer.edit().put(written, "new");
  }

  private void assertRefused(String hiding, CompletionStage<?> stage) {
    Throwable cause = assertThrows(CompletionException.class, () -> world.get(stage)).getCause();
    assertInstanceOf(InvalidArgumentException.class, cause);
    assertTrue(String.valueOf(cause.getMessage()).contains(", " + hiding + ":"), cause::getMessage);
  }

  @ParameterizedTest
  @CsvSource({
    "a.maxSize, a.max-size",
    "a.maxSize, a.max-size a.maxSize",
    "a.eu, a.EU",
    "a[0].host, a.0.host",
    "a[/x], a.[/x]",
    "a[1], a",
    "_[10.0.0.1].port, [10.0.0.1].port",
    "m[a.b].0, m.a.b",
    "m.a.b, m[a.b].0",
    "a, a.1.host",
    "a, a.0[/x]",
    "a.0.roles.0, a.0.roles"
  })
  void shouldRefuseAHiddenWriteUnlessItDeletesTheOtherForm(String written, String stored) {
    ConfigEdit edit = edit(written, stored);
    String hiding = stored.split(" ", -1)[0];

    assertRefused(hiding, edit.previewAsync());
    assertRefused(hiding, edit.commitAsync());
    assertRefused(hiding, Rollout.on(world.bucket).stageAsync(edit, Audience.percent(10)));

    world.get(edit.delete(hiding).commitAsync());
    assertEquals(Optional.of("new"), world.get(writer.snapshotAsync()).get(written));
  }

  @ParameterizedTest
  @CsvSource({
    "a.eu, a.EU a.eu",
    "a[/x-y], a[/xy]",
    "a.0.name, a.0.admin",
    "a.404, a a.500",
    "a, a a.500",
    "a.0, ab.1",
    "a, a.2fa",
    "a.b, a"
  })
  void shouldAcceptADifferentSetting(String written, String stored) {
    world.get(edit(written, stored).commitAsync());

    assertEquals(Optional.of("new"), world.get(writer.snapshotAsync()).get(written));
  }

  @Test
  void shouldFindEveryHidingKeyAmongTheSimilarKeys() {
    var random = new SplittableRandom(1);
    int refused = 0;
    for (int round = 0; round < 3_000; round++) {
      Set<String> stored = keys(random, 20);
      Set<String> written = keys(random, 2);
      var similar = new SimilarKeys(written);

      List<String> hiding = HiddenWrites.hiding(stored, written, Set.of());

      Set<String> read = stored.stream().filter(similar::matches).collect(Collectors.toSet());
      assertTrue(
          HiddenWrites.hiding(read, written, Set.of()).containsAll(hiding),
          () -> written + " beside " + hiding);
      refused += hiding.isEmpty() ? 0 : 1;
    }
    assertTrue(refused > 300 && refused < 2_700, refused + " refused");
  }

  /** Includes the Kelvin sign, whose lower case is an ASCII letter. */
  private static Set<String> keys(SplittableRandom random, int count) {
    String[] parts = "k K \u212A é 0 - _ .k .0 .1 .- [0] [k] [k.0] [/] [ ]".split(" ", -1);
    return Stream.generate(() ->
            random
                .ints(1 + random.nextInt(4), 0, parts.length)
                .mapToObj(i -> parts[i])
                .collect(Collectors.joining()))
        .filter(key -> !key.startsWith("."))
        .limit(count)
        .collect(Collectors.toSet());
  }
}
