package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.support.ForwardingBucket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** What the periodic check costs, and what it finds when the watch loses every event. */
class PeriodicCheckTest {
  private final ConfigWorld world = new ConfigWorld();
  private Bucket target = world.bucket;
  private Optional<HoldfastException> statusFailure = Optional.empty();
  private boolean losesEvents = true;
  private int listings;

  private ConfigView open(String... keys) {
    var bucket =
        new ForwardingBucket(() -> target) {
          @Override
          public Watch watch(WatchOptions options, WatchListener listener) {
            return super.watch(options, losesEvents ? entry -> {} : listener);
          }

          @Override
          public CompletionStage<BucketStatus> statusAsync() {
            return statusFailure.isPresent()
                ? CompletableFuture.failedFuture(statusFailure.get())
                : super.statusAsync();
          }

          @Override
          public CompletionStage<Listing<Entry>> entriesAsync(String... filters) {
            listings++;
            return super.entriesAsync(filters);
          }
        };
    return world.ready(
        ConfigView.on(bucket, keys.length == 0 ? world.options() : world.options().keys(keys)));
  }

  private void passChecks(int count) {
    world.time.advance(world.options().checkInterval().multipliedBy(count).plusSeconds(1));
  }

  @Test
  void shouldNotReloadAnUnchangedBucket() {
    world.putAll("a", "1", "b", "2");
    var view = open();
    passChecks(20);

    assertEquals(1, listings);
    assertEquals(Optional.of(Duration.ofSeconds(1)), view.age());
  }

  @Test
  void shouldCountASuspendInTheAgeUntilTheNextCheck() {
    var machine = world.time.client("machine");
    var view = world.ready(ConfigView.on(world.bucket, ConfigOptions.on(machine)));
    world.settle();

    machine.suspend();
    world.time.advance(Duration.ofHours(1));
    machine.resume();

    assertEquals(3600, view.age().orElseThrow().toSeconds());
    passChecks(1);
    assertEquals(1, view.age().orElseThrow().toSeconds());
  }

  @Test
  void shouldNotReduceTheAgeWhenTheWallClockIsSetBack() {
    var view = open();
    passChecks(1);

    world.time.setWallTime(world.time.clock().wallTime().minus(Duration.ofHours(1)));

    assertEquals(Optional.of(Duration.ofSeconds(1)), view.age());
  }

  @Test
  void shouldNotReloadWhenOnlyUnwatchedKeysChange() {
    world.putAll("own.a", "1", "own.b", "2");
    var view = open("own.>");

    long revision = 0;
    for (int i = 0; i < 10; i++) {
      revision = world.put("other", "v" + i);
      passChecks(1);
    }

    assertEquals(1, listings);
    assertEquals(revision, view.revision());
  }

  @Test
  void shouldNotReloadAfterChangesThatTheWatchDelivered() {
    losesEvents = false;
    world.putAll("a", "1", "b", "2");
    var view = open();
    passChecks(1);
    int atStart = listings;

    for (int i = 0; i < 10; i++) {
      world.put("a", "v" + i);
      world.time.advance(world.options().checkInterval());
    }

    assertEquals(Optional.of("v9"), view.get("a"));
    assertEquals(atStart, listings);
  }

  @Test
  void shouldRecoverALostWatchEventWithOneReload() {
    world.putAll("a", "1", "b", "2");
    var view = open();
    world.put("a", "3");
    passChecks(1);
    assertEquals(Optional.of("3"), view.get("a"));

    passChecks(5);
    assertEquals(2, listings);
  }

  @Test
  void shouldDetectAKeyThatExpiredWithoutANewRevision() {
    world.get(
        target.putAsync("a", Bytes.utf8("1"), WriteOptions.DEFAULT.ttl(Duration.ofSeconds(5))));
    long revision = world.put("b", "2");
    var view = open();
    passChecks(1);

    assertEquals(revision, view.revision());
    assertEquals(Optional.empty(), view.get("a"));
  }

  @Test
  void shouldDetectARestoredBucketEvenIfItsStatusIsIdentical() {
    var restored =
        world.get(
            InMemoryStore.open(world.time)
                .createBucketAsync(world.get(target.statusAsync()).config()));
    world.put("a", "1");
    var view = open();
    world.get(restored.putAsync("a", Bytes.utf8("2")));
    assertEquals(world.get(target.statusAsync()), world.get(restored.statusAsync()));
    target = restored;
    passChecks(1);

    assertEquals(Optional.of("2"), view.get("a"));
  }

  @Test
  void shouldReportStaleDuringAnOutageAndReloadAfterwards() {
    var view = open();
    statusFailure = Optional.of(new UnavailableException("no leader"));
    passChecks(1);
    assertEquals(ConfigView.State.STALE, view.state());

    statusFailure = Optional.empty();
    passChecks(2);
    assertEquals(ConfigView.State.CURRENT, view.state());
    assertEquals(2, listings);
  }

  @Test
  void shouldFallBackToReloadingWhenReadingTheBucketStatusIsDenied() {
    statusFailure = Optional.of(new UnauthorisedException("denied"));
    var view = open();
    world.put("a", "1");
    passChecks(1);

    assertEquals(Optional.of("1"), view.get("a"));
  }
}
