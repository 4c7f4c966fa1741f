package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.WriteOptions;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests rollbacks and promotions after a compaction. */
class CompactedSettingsTest {
  private final ConfigWorld world = new ConfigWorld();
  private final ConfigWriter writer = ConfigWriter.on(world.bucket);
  private final Rollout rollout = Rollout.on(world.bucket);
  private final long first = world.put("a", "1");

  private void stage(ConfigEdit edit) {
    world.get(rollout.stageAsync(edit, Audience.percent(10)));
    world.settle();
  }

  private long compact() {
    return world.get(world.bucket.compactAsync(Duration.ZERO, removed -> {}));
  }

  private String value(String key) {
    return world.get(world.bucket.getAsync(key)).map(entry -> entry.value().utf8()).orElse("none");
  }

  private String refusal(Class<? extends Exception> type, CompletionStage<?> call) {
    return assertInstanceOf(
            type, assertThrows(CompletionException.class, () -> world.get(call)).getCause())
        .getMessage();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldRollBackPastAFinishedRollout(boolean promoted) {
    stage(writer.edit().put("a", 2));
    CompletionStage<?> end = promoted ? rollout.promoteAsync() : rollout.dropAsync();
    world.get(end);
    world.put("a", "3");
    compact();

    world.get(writer.rollBackAsync(first));

    assertEquals("1", value("a"));
  }

  @Test
  void shouldNameTheCompactionThatPreventsARollback() {
    world.delete("a");
    compact();

    String message = refusal(NotFoundException.class, writer.rollBackAsync(first));

    assertTrue(message.contains("compaction"), message);
    assertFalse(message.contains("--history"), message);
  }

  @Test
  void shouldRefuseARollbackIfOnlyTheOlderMarkerOfAKeyWasRemoved() {
    world.delete("a");
    world.time.advance(Duration.ofHours(1));
    long second = world.put("a", "2");
    world.delete("a");
    assertEquals(1, world.get(world.bucket.compactAsync(Duration.ofMinutes(30), removed -> {})));

    assertTrue(
        refusal(NotFoundException.class, writer.rollBackAsync(first)).contains("compaction"));
    world.get(writer.rollBackAsync(second));
    assertEquals("2", value("a"));
  }

  @Test
  void shouldUndoADeletionOnlyWhenForced() {
    stage(writer.edit().put("a", 2).put("new", 2));
    world.get(rollout.updateAudienceAsync(Audience.percent(50)));
    world.delete("a");
    assertEquals(0, compact());

    String message = refusal(InvalidConfigException.class, rollout.promoteAsync());

    assertTrue(message.contains("a newer change of a"), message);
    assertEquals("none", value("a"));
    world.get(rollout.forcePromoteAsync());
    assertEquals("2", value("a"));
  }

  @Test
  void shouldKeepTheMarkerOfANewKeyWhileItIsStaged() {
    stage(writer.edit().put("new", 2));
    world.put("new", "3");
    world.delete("new");
    compact();

    refusal(InvalidConfigException.class, rollout.promoteAsync());

    world.get(rollout.dropAsync());
    assertEquals(1, compact());
  }

  @Test
  void shouldPromoteIfNoRemovedMarkerConflicts() {
    world.put("other", "1");
    stage(writer.edit().put("new", 2).put("x=y", 2).delete("a"));
    world.get(rollout.updateAudienceAsync(Audience.percent(50)));
    world.delete("a");
    world.delete("other");
    assertEquals(2, compact());

    world.get(rollout.promoteAsync());

    assertEquals("2", value("new"));
  }

  @Test
  void shouldPromoteANewKeyThatAnEarlierReleaseStaged() {
    world.put("_staged", "percent=10\nput.new=2\n");
    world.delete("a");
    assertEquals(1, compact());

    world.get(rollout.promoteAsync());

    assertEquals("2", value("new"));
  }

  @Test
  void shouldPromoteAChangeOfAnEarlierReleaseAfterAnotherKeyExpired() {
    world.put("_staged", "percent=10\nput.new=2\n");
    world.get(
        world.bucket.putAsync(
            "banner", Bytes.utf8("1"), WriteOptions.DEFAULT.ttl(Duration.ofMinutes(1))));
    world.time.advance(Duration.ofHours(1));
    assertEquals("none", value("banner"));

    world.get(rollout.promoteAsync());

    assertEquals("2", value("new"));
  }

  @Test
  void shouldKeepTheMarkerOfAKeyThatAnEarlierReleaseStaged() {
    world.put("_staged", "percent=10\nput.a=2\n");
    world.delete("a");

    assertEquals(0, compact());

    refusal(InvalidConfigException.class, rollout.promoteAsync());
  }

  @Test
  void shouldNotOverwriteAWriteThatFollowsAnUnfinishedStaging() {
    var staging = rollout.stageAsync(writer.edit().put("a", 2), Audience.percent(10));
    world.put("a", "3");
    world.get(staging);

    refusal(InvalidConfigException.class, rollout.promoteAsync());
  }

  @Test
  void shouldPromoteAKeyThatExpired() {
    world.get(
        world.store.updateBucketAsync(
            BucketConfig.builder(ConfigWorld.BUCKET).history(10).ttl(Duration.ofHours(1)).build()));
    world.time.advance(Duration.ofMinutes(40));
    stage(writer.edit().put("a", 2));
    world.put("other", "1");
    world.time.advance(Duration.ofMinutes(40));
    assertEquals("none", value("a"));

    world.get(rollout.promoteAsync());

    assertEquals("2", value("a"));
  }

  @Test
  void shouldStageAChangeThatBarelyFitsAValue() {
    world.get(
        world.store.updateBucketAsync(
            BucketConfig.builder(ConfigWorld.BUCKET).maxValueBytes(128).build()));
    String key = "k".repeat(100);
    world.put(key, "1");
    stage(writer.edit().put(key, 2));

    world.get(rollout.promoteAsync());

    assertEquals("2", value(key));
  }
}
