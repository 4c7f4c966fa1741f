package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WrongRevisionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests staged changes. */
class RolloutTest {
  private static final Duration REPORTED = Duration.ofSeconds(5);

  private final ConfigWorld world = new ConfigWorld();
  private final ConfigWriter writer = ConfigWriter.on(world.bucket);
  private final Rollout rollout = Rollout.on(world.bucket);

  private ConfigView view(String name, String zone, String... keys) {
    var options = world.options().instance(name, Map.of("zone", zone));
    return world.ready(
        ConfigView.on(
            world.store, ConfigWorld.BUCKET, keys.length == 0 ? options : options.keys(keys)));
  }

  private static Audience zone(String zone) {
    return Audience.percent(100).labels(Map.of("zone", zone));
  }

  private long stage(ConfigEdit edit, Audience audience) {
    long revision = world.get(rollout.stageAsync(edit, audience));
    world.settle();
    return revision;
  }

  /** Each step is a later write of a staged key; {@code -} deletes it. */
  @ParameterizedTest
  @CsvSource({
    "a, 3, true",
    "a, -, true",
    "a, 3 1, true",
    "a, 3 2, false",
    "b, 3, true",
    "b, -, false",
    "new, 3, true",
    "new, 3 -, true",
    "other, 3, false"
  })
  void shouldUndoANewerChangeOnlyWhenForced(String key, String steps, boolean refused) {
    world.putAll("a", "1", "b", "1");
    stage(writer.edit().put("a", 2).delete("b").put("new", 2), zone("eu"));
    for (String step : steps.split(" ", -1)) {
      world.get(
          (step.equals("-") ? writer.edit().delete(key) : writer.edit().put(key, step))
              .commitAsync());
    }
    world.get(rollout.updateAudienceAsync(zone("us")));
    String before = text(world.get(writer.snapshotAsync()));

    Throwable failure =
        world.get(
            rollout
                .promoteAsync()
                .handle((done, error) -> error == null ? new Error("promoted") : error.getCause()));

    assertEquals(refused, failure instanceof InvalidConfigException, failure::toString);
    if (refused) {
      assertEquals(before, text(world.get(writer.snapshotAsync())));
      world.get(rollout.forcePromoteAsync());
    }
    assertTrue(text(world.get(writer.snapshotAsync())).startsWith("a=2 new=2"));
  }

  @Test
  void shouldApplyAStagedChangeOnlyToTargetedInstancesUntilPromoted() {
    world.putAll("a", "1", "b", "1", "c", "1");
    var canary = view("web-1", "eu");
    var other = view("web-2", "us");
    var nameless = world.view();
    var diffs = new ArrayList<String>();
    canary.onChange(">", diff -> diffs.add(diff.changes().toString()));

    long staged = stage(writer.edit().put("a", 2).delete("b").put("d", 2), zone("eu"));

    assertEquals("a=2 c=1 d=2", text(canary.snapshot()));
    assertEquals(staged, canary.snapshot().staged());
    assertEquals(staged, canary.revision());
    for (var untouched :
        List.of(other.snapshot(), nameless.snapshot(), world.get(writer.snapshotAsync()))) {
      assertEquals("a=1 b=1 c=1", text(untouched));
      assertEquals(0, untouched.staged());
    }

    world.get(rollout.promoteAsync());
    world.settle();
    for (var all : List.of(canary, other, nameless)) {
      assertEquals("a=2 c=1 d=2", text(all.snapshot()));
      assertEquals(0, all.snapshot().staged());
    }
    assertEquals(List.of("[changed 'a', removed 'b', added 'd']"), diffs, "it changed once");
    assertEquals(Optional.empty(), world.get(rollout.stagedAsync()));
  }

  private static String text(ConfigSnapshot snapshot) {
    return String.join(
        " ", snapshot.keys().stream().map(key -> key + "=" + snapshot.get(key).get()).toList());
  }

  @Test
  void shouldRestoreAllValuesWhenAStagedChangeIsDropped() {
    world.put("a", "1");
    var canary = view("web-1", "eu");
    var value = canary.value("a", 0);
    stage(writer.edit().put("a", 2).put("b", 2), zone("eu"));
    assertEquals(2, value.get());

    world.get(rollout.dropAsync());
    world.settle();

    assertEquals("a=1", text(canary.snapshot()));
    assertEquals(1, value.get());
  }

  @Test
  void shouldIgnoreStagedKeysOutsideAViewsFilter() {
    world.putAll("app.a", "1", "db.a", "1");
    var canary = view("web-1", "eu", "app.>");

    stage(writer.edit().put("app.a", 2).put("db.a", 2), zone("eu"));

    assertEquals("app.a=2", text(canary.snapshot()));
  }

  @Test
  void shouldKeepSelectedInstancesWhenTheRolloutPercentageGrows() {
    var instances =
        IntStream.range(0, 1000)
            .mapToObj(i -> new Instance("web-" + i, new TreeMap<>(Map.of("zone", "eu"))))
            .toList();
    List<Instance> before = List.of();
    for (int percent = 0; percent <= 100; percent += 10) {
      var audience = Audience.percent(percent);
      var now = instances.stream().filter(audience::includes).toList();
      assertTrue(now.containsAll(before), "somebody left at " + percent + " %");
      assertTrue(
          Math.abs(now.size() - percent * 10) <= 50, percent + " % of 1000 were " + now.size());
      before = now;
    }
    assertEquals(1000, before.size());
    assertEquals(List.of(), instances.stream().filter(zone("us")::includes).toList());
  }

  @Test
  void shouldWidenTheAudienceWithoutNotifyingExistingInstances() {
    var canary = view("web-1", "eu");
    var other = view("web-2", "us");
    var changes = new ArrayList<String>();
    canary.onChange(">", diff -> changes.add(diff.toString()));
    long staged = stage(writer.edit().put("a", 2), zone("eu"));

    world.get(rollout.updateAudienceAsync(Audience.percent(100)));
    world.settle();

    assertEquals("a=2", text(other.snapshot()));
    assertEquals(staged, other.snapshot().staged());
    assertEquals(1, changes.size(), changes::toString);
  }

  @Test
  void shouldWithdrawAChangeThatTooManyInstancesReject() {
    world.put("port", "25");
    var values =
        IntStream.range(0, 3)
            .mapToObj(i -> view("web-" + i, i < 2 ? "eu" : "us").value("port", 0))
            .toList();
    world.time.advance(REPORTED);

    stage(writer.edit().put("port", "many"), zone("eu").maxRejections(1));
    assertTrue(values.get(0).rejection().isPresent());
    assertTrue(values.get(2).rejection().isEmpty());
    world.time.advance(REPORTED);

    var withdrawn = world.get(rollout.stagedAsync()).orElseThrow();
    assertTrue(
        withdrawn
            .withdrawn()
            .startsWith("it was refused by 2 of 3 instances, such as web-0: 'port' is 'many'"),
        withdrawn::withdrawn);
    assertTrue(values.stream().allMatch(value -> value.rejection().isEmpty() && value.get() == 25));
    assertInstanceOf(NotFoundException.class, failure(rollout.promoteAsync()));

    world.get(rollout.updateAudienceAsync(zone("eu").maxRejections(2)));
    world.time.advance(REPORTED);
    assertEquals("", world.get(rollout.stagedAsync()).orElseThrow().withdrawn());
    assertTrue(values.get(0).rejection().isPresent());
  }

  @Test
  void shouldWithdrawAStagedDeletionWhenANewInstanceRejectsIt() {
    world.putAll("pair.left", "1", "pair.right", "1");
    stage(writer.edit().delete("pair.right"), zone("eu").maxRejections(0));

    var pair = view("web-1", "eu").bind("pair", Pair.class);
    assertTrue(pair.rejection().isPresent());
    world.time.advance(REPORTED);

    assertTrue(
        world
            .get(rollout.stagedAsync())
            .orElseThrow()
            .withdrawn()
            .contains("'pair.right' is missing"));
    assertEquals(new Pair(1, 1), pair.get());
  }

  @Test
  void shouldNotWithdrawAStagedChangeBecauseOfAnEarlierRejection() {
    var canary = view("web-1", "eu");
    canary.value("other", 0);
    world.put("other", "many");

    stage(writer.edit().put("port", 25), zone("eu").maxRejections(0));
    world.time.advance(REPORTED);

    assertEquals("", world.get(rollout.stagedAsync()).orElseThrow().withdrawn());
  }

  @ParameterizedTest
  @ValueSource(strings = {"limits.parallel", "mail.hostname", "mail.port"})
  void shouldNotWithdrawAStagedChangeBecauseOfALaterRejectionOfAnotherKey(String key) {
    var other = view("web-1", "eu").value(key, 0);
    stage(writer.edit().put("mail.host", "new").delete("old"), zone("eu").maxRejections(0));

    world.put(key, "many");
    world.time.advance(REPORTED);

    assertTrue(other.rejection().isPresent());
    assertEquals("", world.get(rollout.stagedAsync()).orElseThrow().withdrawn());
    world.get(rollout.promoteAsync());
  }

  @ParameterizedTest
  @ValueSource(strings = {"mail.maxRetries", "mail.max-retries", "mail.max_retries"})
  void shouldWithdrawARejectedChangeInAnySpelling(String key) {
    view("web-1", "eu").value("mail.maxRetries", 0);

    stage(writer.edit().put(key, "many"), zone("eu").maxRejections(0));
    world.time.advance(REPORTED);

    assertTrue(world.get(rollout.stagedAsync()).orElseThrow().withdrawn().contains("'many'"));
  }

  @Test
  void shouldRejectInvalidStagingAndPromotion() {
    long seen = world.put("a", "1");
    var edit = writer.edit().put("a", 2);
    assertInstanceOf(NotFoundException.class, failure(rollout.promoteAsync()));
    assertInstanceOf(NotFoundException.class, failure(rollout.dropAsync()));
    world.put("a", "3");
    assertInstanceOf(
        WrongRevisionException.class,
        failure(rollout.stageAsync(writer.edit().put("a", 2).onlyAt(seen), zone("eu"))));

    stage(edit, zone("eu"));

    assertInstanceOf(AlreadyExistsException.class, failure(rollout.stageAsync(edit, zone("us"))));
    assertThrows(
        InvalidArgumentException.class, () -> rollout.stageAsync(writer.edit(), zone("eu")));
    assertThrows(InvalidArgumentException.class, () -> writer.edit().put("_staged", "x"));
    assertThrows(InvalidArgumentException.class, () -> Audience.percent(101));
  }

  private Throwable failure(CompletionStage<?> stage) {
    return Waiting.causeOf(assertThrows(CompletionException.class, () -> world.get(stage)));
  }

  @Test
  void shouldIgnoreAMalformedStagedChange() {
    var canary = view("web-1", "eu");
    world.putAll("a", "1", "_staged", "percent=all");

    assertEquals("a=1", text(canary.snapshot()));
  }
}
