package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.Listing;
import io.holdfast.kv.WriteOptions;
import io.holdfast.simulation.support.ForwardingBucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order of keys survives every kind of write. */
class KeyOrderTest {
  private static final List<String> RULES =
      List.of(
          "p.[/shop/**]",
          "p.[/é𝄞/**]",
          "p.[/é𝄢/**]",
          "p.[/cart/**]",
          "p.[/b]",
          "p.[/a]",
          "p.[/**]");

  private final ConfigWorld world = new ConfigWorld();
  private final ConfigWriter writer = ConfigWriter.on(world.bucket);

  private long write(List<String> keys) {
    ConfigEdit edit = writer.edit().order(keys);
    ConfigSnapshot now = world.get(writer.snapshotAsync());
    keys.stream().filter(key -> now.get(key).isEmpty()).forEach(key -> edit.put(key, "x"));
    return commit(edit);
  }

  private long commit(ConfigEdit edit) {
    long revision = world.get(edit.commitAsync());
    world.settle();
    return revision;
  }

  private List<String> order() {
    return world.get(writer.snapshotAsync()).orderedKeys();
  }

  @Test
  void shouldKeepTheOrderWhenAllValuesAreEditedOrPromoted() {
    write(RULES);
    ConfigEdit all = writer.edit();
    RULES.forEach(key -> all.put(key, "y"));

    commit(all);
    assertEquals(RULES, order());

    var rollout = Rollout.on(world.bucket);
    world.get(rollout.stageAsync(all, Audience.percent(100)));
    var canary = ConfigView.on(world.store, ConfigWorld.BUCKET, world.options().instance("a"));
    assertEquals(RULES, world.ready(canary).snapshot().orderedKeys());
    world.get(rollout.promoteAsync());
    assertEquals(RULES, order());
  }

  @Test
  void shouldKeepTheOrderWhenAnotherClientOverwritesThreeKeysInARow() {
    write(RULES);

    RULES.subList(2, 5).forEach(key -> world.put(key, "y"));

    assertEquals(RULES, order());
  }

  @Test
  void shouldKeepTheOrderAcrossDeletedKeysAndPutNewOnesLast() {
    write(RULES);
    ConfigEdit edit = writer.edit().put("p.[/!]", "y");
    RULES.subList(1, 6).forEach(edit::delete);

    commit(edit);

    assertEquals(List.of("p.[/shop/**]", "p.[/**]", "p.[/!]"), order());
  }

  @Test
  void shouldKeepTheOrderThroughRepeatedDeletions() {
    for (int seed = 0; seed < 100; seed++) {
      var random = new Random(seed);
      var left = new ArrayList<>("abcdefghijklmn".chars().mapToObj(c -> "m." + (char) c).toList());
      Collections.shuffle(left, random);
      write(left);
      while (!left.isEmpty()) {
        int from = random.nextInt(left.size());
        var some = left.subList(from, Math.min(left.size(), from + 1 + random.nextInt(4)));
        ConfigEdit edit = writer.edit();
        some.forEach(edit::delete);
        some.clear();
        commit(edit);
        assertEquals(left, order(), "seed " + seed);
      }
    }
  }

  @Test
  void shouldKeepTheOrderWhileOtherKeysAreWrittenAllTheTime() {
    write(RULES);
    ConfigEdit edit = whileWriting("q").edit();
    RULES.subList(1, 6).forEach(edit::delete);

    commit(edit);

    assertEquals(List.of("p.[/shop/**]", "p.[/**]", "q"), order());
  }

  @Test
  void shouldKeepTheOrderWhileOneOfTheEditedKeysIsWrittenAllTheTime() {
    write(RULES);
    ConfigEdit edit = whileWriting(RULES.get(0)).edit();
    RULES.forEach(key -> edit.put(key, "y"));

    commit(edit);

    assertEquals(RULES, order());
  }

  /** Returns a writer whose listings are outdated, because another edit follows each. */
  private ConfigWriter whileWriting(String key) {
    return ConfigWriter.on(
        new ForwardingBucket(world.bucket) {
          @Override
          public CompletionStage<Listing<Entry>> entriesAsync(String... filters) {
            return super.entriesAsync(filters)
                .thenCompose(
                    old -> writer.edit().put(key, "z").commitAsync().thenApply(done -> old));
          }
        });
  }

  @Test
  void shouldRollBackTheOrder() {
    long first = write(RULES);
    write(RULES.stream().sorted().toList());

    world.get(writer.rollBackAsync(first));

    assertEquals(RULES, order());
  }

  @Test
  void shouldRollBackToARevisionWithoutAnOrder() {
    write(List.of("p.y", "p.x"));
    world.put("p.a", "x");
    long other = world.put("p.m", "x");
    long before = world.put("p.z", "x");
    write(List.of("p.z", "p.a"));

    world.get(writer.rollBackAsync(before));

    assertEquals(List.of("p.y", "p.x", "p.a", "p.m", "p.z"), order());
    assertEquals(other, world.get(world.bucket.getAsync("p.m")).orElseThrow().revision());
  }

  @Test
  void shouldPromoteAKeyThatWasOnlyWrittenAgainForItsNeighbour() {
    write(List.of("mail.host", "mail.timeout"));
    var rollout = Rollout.on(world.bucket);
    world.get(rollout.stageAsync(writer.edit().put("mail.timeout", "3s"), Audience.percent(10)));

    write(List.of("mail.host", "mail.from", "mail.timeout"));
    world.get(rollout.promoteAsync());

    assertEquals(Optional.of("3s"), world.get(writer.snapshotAsync()).get("mail.timeout"));
  }

  @Test
  void shouldNotPromoteOverAChangeThatANeighbourHasWrittenAgain() {
    write(List.of("mail.host", "mail.timeout"));
    var rollout = Rollout.on(world.bucket);
    world.get(rollout.stageAsync(writer.edit().put("mail.timeout", "3s"), Audience.percent(10)));
    commit(writer.edit().put("mail.timeout", "x2"));

    write(List.of("mail.host", "mail.from", "mail.timeout"));

    var refusal = assertThrows(CompletionException.class, () -> world.get(rollout.promoteAsync()));
    assertTrue(refusal.getMessage().contains("a newer change of mail.timeout"));
  }

  @Test
  void shouldNotMoveAnEntryOfAMapWithItsSection() {
    write(List.of("mail.host", "p.z", "p.a"));

    write(List.of("p.new", "p.a", "mail.host"));

    assertEquals(List.of("p.z", "p.new", "p.a", "mail.host"), order());
  }

  @Test
  void shouldNotRewriteKeysWhoseOrderIsRightOrThatBelongToAnotherSection() {
    long last = write(RULES);

    assertEquals(last, write(RULES));
    assertEquals(last + 2, write(List.of("mail.port", "mail.host")));
  }

  @Test
  void shouldFollowRandomOrders() {
    var random = new Random(1);
    var keys = new ArrayList<>(RULES);
    keys.addAll(List.of("a", "a.b", "a.b.c", "a.c", "b", "p.x.y", "q[1]"));
    for (int round = 0; round < 200; round++) {
      Collections.shuffle(keys, random);
      List<String> all = List.copyOf(keys);
      write(all);
      assertEquals(all, order());

      ConfigEdit edit = writer.edit().delete("none");
      var left = new ArrayList<>(all);
      all.stream().filter(key -> random.nextBoolean() && left.remove(key)).forEach(edit::delete);
      commit(edit);
      assertEquals(left, order());
    }
  }

  @Test
  void shouldIgnoreMalformedHeadersAndEndCycles() {
    for (String each : List.of("a 1 = 0:b", "b 1 = 0:a", "c 1 = 9:x", "d 2 0:a =", "e 1 %")) {
      var options = WriteOptions.DEFAULT.headers(Headers.of("Settings-Order", each.substring(2)));
      world.get(world.bucket.putAsync(each.substring(0, 1), Bytes.EMPTY, options));
    }

    assertEquals(List.of("a", "b", "c", "d", "e"), order());
  }

  @Test
  void shouldKeepTheOrderInTheLocalCopy(@TempDir Path folder) {
    write(RULES);
    var options = world.options().localCopy(folder.resolve("copy"));
    world.ready(ConfigView.on(world.bucket, options)).close();

    var restarted = ConfigView.on(world.bucket, options);

    assertEquals(ConfigView.State.RESTORED, restarted.state());
    assertEquals(RULES, restarted.snapshot().orderedKeys());
  }

  @Test
  void shouldReadALocalCopyOfVersion2(@TempDir Path folder) throws IOException {
    Path file =
        Files.write(
            folder.resolve("copy"),
            HexFormat.of()
                .parseHex("484643020873657474696e677301013e0101056c696d69740101370100444ff9ea"));

    var view = ConfigView.on(world.bucket, world.options().localCopy(file));

    assertEquals(ConfigView.State.RESTORED, view.state());
    assertEquals(Optional.of("7"), view.get("limit"));
  }
}
