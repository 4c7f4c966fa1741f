package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.ConfigView.State;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a view that starts and runs while its store is unreachable. */
class StartTest {
  private static final String BUCKET = SettingsWriter.BUCKET;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final SimulatedWorld world = SimulatedWorld.of(7);
  private final SettingsWriter settings = new SettingsWriter(world);
  private final SimulatedClient client = world.client("service");

  @TempDir Path folder;
  private Path file = Path.of("");

  @BeforeEach
  void nameTheCopy() {
    file = folder.resolve("copies").resolve("settings.copy");
  }

  private ConfigOptions options() {
    return ConfigOptions.on(world.time()).localCopy(file).checkInterval(Duration.ofSeconds(1));
  }

  /** Opens a view as a starting service does, before it has a connection. */
  private ConfigView start() {
    return ConfigView.connecting(client::store, BUCKET, options());
  }

  private State ready(ConfigView view) {
    return settings.get(view.readyAsync(TIMEOUT));
  }

  /** An earlier run of the service, with a connection of its own. */
  private void leaveACopy() {
    var before = world.client("earlier");
    var view = ConfigView.connecting(before::store, BUCKET, options());
    assertEquals(State.CURRENT, ready(view));
    world.time().advance(Duration.ofSeconds(1));
    view.close();
  }

  private void recreateTheBucket() {
    var store = world.server().store();
    settings.get(store.deleteBucketAsync(BUCKET));
    settings.get(store.createBucketAsync(BucketConfig.of(BUCKET)));
    world.time().advance(Duration.ofMinutes(2));
  }

  @Test
  void shouldKeepItsValuesAndLocalCopyWhenTheBucketIsRecreatedEmpty() {
    settings.write("limit", "7");
    var view = start();
    var limit = view.value("limit", 1);
    assertEquals(State.CURRENT, ready(view));

    recreateTheBucket();

    assertEquals(7, limit.get());
    assertEquals(State.STALE, view.state());
    assertTrue(view.problem().orElseThrow().contains("never been written"));
    view.close();
    var restarted = start();
    assertEquals(State.RESTORED, ready(restarted));
    assertEquals(7, restarted.value("limit", 1).get());
  }

  @Test
  void shouldFollowARecreatedBucketFromItsFirstWrite() {
    settings.write("limit", "7");
    var view = start();
    var limit = view.value("limit", 1);
    ready(view);
    recreateTheBucket();

    var bucket = settings.get(world.server().store().bucketAsync(BUCKET));
    settings.get(bucket.putAsync("other", Bytes.utf8("x"), WriteOptions.DEFAULT));
    world.time().advance(Duration.ofSeconds(1));

    assertEquals(State.CURRENT, view.state());
    assertEquals(1, limit.get());
  }

  @Test
  void shouldStartFromTheLocalCopyDuringAnOutageAndCatchUpLater() {
    // Reported for another library: a local file overrides the server.
    // https://github.com/alibaba/nacos/issues/10418
    settings.write("limit", "7");
    leaveACopy();
    client.disconnect();
    world.time().advance(Duration.ofMinutes(1));

    var view = start();
    var limit = view.value("limit", 1);
    var changes = new ArrayList<String>();
    limit.onChange((before, after) -> changes.add(before + ">" + after));
    assertEquals(7, limit.get(), "the copy is there at once");
    assertEquals(State.RESTORED, ready(view));
    assertTrue(view.problem().isPresent());
    assertTrue(view.age().orElseThrow().toSeconds() >= 60, () -> view.age().toString());

    settings.write("limit", "8");
    client.reconnect();
    world.time().advance(Duration.ofSeconds(30));

    assertEquals(State.CURRENT, view.state());
    assertEquals(Optional.empty(), view.problem());
    assertEquals(List.of("7>8"), changes);
    view.close();
  }

  /** One bad write and a rolling restart must not move a fleet to its defaults. */
  @Test
  void shouldKeepTheLastGoodValueOverRestarts() {
    settings.write("limit", "16");
    for (int run = 1; run <= 3; run++) {
      var process = world.client("run-" + run);
      var view = ConfigView.connecting(process::store, BUCKET, options());
      assertEquals(State.CURRENT, ready(view));

      var limit = view.value("limit", 8);
      settings.write("limit", "nonsense " + run);
      world.time().advance(Duration.ofSeconds(2));

      assertEquals(16, limit.get(), "in run " + run);
      assertTrue(limit.rejection().isPresent());
      view.close();
    }
  }

  /** For example, a run that exits before it reads the value, or does not need it. */
  @Test
  void shouldPreserveTheLastValidValueAcrossARestartThatNeverReadsIt() {
    settings.write("limit", "16");
    var first = ConfigView.connecting(world.client("first")::store, BUCKET, options());
    ready(first);
    assertEquals(16, first.value("limit", 8).get());
    world.time().advance(Duration.ofSeconds(2));
    first.close();
    settings.write("limit", "nonsense");
    leaveACopy();

    var view = start();
    ready(view);

    assertEquals(16, view.value("limit", 8).get());
    assertEquals(Optional.of("nonsense"), view.get("limit"));
    view.close();
  }

  @Test
  void shouldStayInTheLoadingStateWithoutAStoreOrALocalCopy() {
    // Reported for another library: an instance cannot start without a server or cache.
    // https://github.com/apolloconfig/apollo/issues/5208
    settings.write("limit", "7");
    client.disconnect();
    var view = start();

    var failure = assertThrows(CompletionException.class, () -> ready(view));

    assertInstanceOf(UnavailableException.class, failure.getCause());
    assertEquals(State.LOADING, view.state());
    assertEquals(Optional.empty(), view.age());
    client.reconnect();
    world.time().advance(Duration.ofSeconds(30));
    assertEquals(Optional.of("7"), view.get("limit"), "it did not go on to try");
    view.close();
  }

  @Test
  void shouldRetryAfterAnyConnectionFailure() {
    settings.write("limit", "7");
    var failures =
        new ArrayDeque<>(
            List.of(new NoClassDefFoundError("a driver"), new IOException("no such host")));
    var view =
        ConfigView.connecting(
            () -> {
              if (!failures.isEmpty()) {
                StartTest.<RuntimeException>throwUnchecked(failures.remove());
              }
              return client.store();
            },
            SettingsWriter.BUCKET,
            options());

    assertEquals(State.CURRENT, ready(view));
    assertEquals(List.of(), List.copyOf(failures));
    view.close();
  }

  /** Throws a checked exception undeclared, as other JVM languages can. */
  @SuppressWarnings("unchecked") // The cast is erased at run time.
  private static <E extends Throwable> void throwUnchecked(Throwable any) throws E {
    throw (E) any;
  }

  /** All instances lose their store at the same moment. */
  @Test
  void shouldJitterItsRetries() {
    assertNotEquals(pausesBetweenTries(), pausesBetweenTries());
  }

  private List<Long> pausesBetweenTries() {
    var tries = new ArrayList<Long>();
    var view =
        ConfigView.connecting(
            () -> {
              tries.add(world.time().clock().nanos());
              throw new UnavailableException("away");
            },
            SettingsWriter.BUCKET,
            ConfigOptions.on(world.time()));
    world.time().advance(Duration.ofMinutes(1));
    view.close();
    assertTrue(tries.size() > 5, () -> "tried only at " + tries);
    return IntStream.range(1, tries.size())
        .mapToObj(next -> tries.get(next) - tries.get(next - 1))
        .toList();
  }

  @Test
  void shouldDetectAnOutageAndRecover() {
    settings.write("limit", "7");
    var view = start();
    ready(view);

    client.disconnect();
    world.time().advance(Duration.ofSeconds(20));
    assertEquals(State.STALE, view.state());
    assertEquals(Optional.of("7"), view.get("limit"));
    assertTrue(view.age().orElseThrow().toSeconds() >= 10, () -> view.age().toString());

    client.reconnect();
    world.time().advance(Duration.ofSeconds(30));
    assertEquals(State.CURRENT, view.state());
    assertTrue(view.age().orElseThrow().toSeconds() <= 1, () -> view.age().toString());
    view.close();
  }

  @Test
  void shouldIgnoreADamagedLocalCopy() throws IOException {
    settings.write("limit", "7");
    leaveACopy();
    byte[] whole = Files.readAllBytes(file);
    client.disconnect();

    for (int at = 0; at < whole.length; at++) {
      byte[] damaged = whole.clone();
      damaged[at] ^= 1;
      Files.write(file, damaged);
      try (var view = start()) {
        assertEquals(State.LOADING, view.state(), "byte " + at + " may be wrong");
      }
    }
    Files.write(file, List.of());
    try (var view = start()) {
      assertEquals(State.LOADING, view.state());
    }
  }

  @Test
  void shouldIgnoreALocalCopySavedWithOtherKeyFilters() {
    settings.write("limit", "7");
    leaveACopy();
    client.disconnect();

    var other = options().keys("limit");
    try (var view = ConfigView.connecting(client::store, SettingsWriter.BUCKET, other)) {
      assertEquals(State.LOADING, view.state());
    }
  }

  @Test
  void shouldWriteTheLocalCopyOwnerOnlyAndLeaveNoTemporaryFile() throws IOException {
    // Reported for another library: the cache file is world-readable.
    // https://github.com/apolloconfig/apollo/issues/4181
    settings.write("limit", "7");
    leaveACopy();

    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    try (var files = Files.list(file.getParent())) {
      assertEquals(List.of(file), files.toList());
    }
  }

  @Test
  void shouldWorkWhenTheLocalCopyCannotBeWritten() throws IOException {
    settings.write("limit", "7");
    Files.writeString(folder.resolve("copies"), "a file where the folder should be");

    var view = start();

    assertEquals(State.CURRENT, ready(view));
    view.close();
  }
}
