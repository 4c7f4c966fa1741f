package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A default applies only if the store has said that the key is absent. */
@Timeout(60)
class DefaultsTest {
  private final ConfigWorld world = new ConfigWorld();

  record Mail(String host, @Default("25") int port) {}

  private ConfigView patientView() {
    return ConfigView.on(world.bucket, world.options().loadTimeout(Duration.ofHours(1)));
  }

  @Test
  void shouldHoldBackAReadUntilTheFirstLoad() throws Exception {
    world.put("limit", "100");
    var view = patientView();
    var limit = view.value("limit", 1_000_000);
    var read = new FutureTask<>(() -> view.get("limit").orElseThrow() + " " + limit.get());
    var reader = new Thread(read);

    reader.start();
    Eventually.until(
        Duration.ofSeconds(30), "the wait", () -> reader.getState() == Thread.State.TIMED_WAITING);
    world.settle();

    assertEquals("100 100", read.get());
  }

  @Test
  void shouldThrowIfTheStoreDoesNotAnswerInTime() {
    var view = ConfigView.on(world.bucket, world.options().loadTimeout(Duration.ofMillis(20)));

    assertThrows(UnavailableException.class, view.value("limit", 1)::get);
    assertThrows(UnavailableException.class, () -> view.get("limit"));
    assertEquals(0, view.revision());
  }

  @Test
  void shouldNotWaitOnOneOfHoldfastsThreads() {
    var read = new FutureTask<>(patientView().value("limit", 1)::get);

    DaemonThreads.create("holdfast-test", read).start();

    assertInstanceOf(
        UnavailableException.class, assertThrows(ExecutionException.class, read::get).getCause());
  }

  @Test
  void shouldTakeTheKeysOfAMissingBucketAsAbsent() {
    var view = ConfigView.on(world.store, "missing", world.options());
    var limit = view.value("limit", 8);
    world.settle();

    assertEquals(8, limit.get());
    assertEquals(Optional.empty(), view.get("limit"));
    assertEquals(ConfigView.State.LOADING, view.state());
  }

  @Test
  void shouldBeReadyOnlyAfterTheHistoryHasBeenSearched() {
    world.put("limit", "100");
    world.put("limit", "2OO");
    var view = ConfigView.on(world.bucket, world.options());
    Duration timeout = Duration.ofSeconds(10);

    for (int binding = 0; binding < 2; binding++) {
      var limit = view.value("limit", 1_000_000);
      int first = world.get(view.readyAsync(timeout).thenApply(ready -> limit.get()));
      assertEquals(100, first);
    }
  }

  @Test
  void shouldStartWithTheLastValidValueOfTheHistory() {
    world.put("limit", "50");
    long valid = world.put("limit", "100");
    world.put("limit", "2OO");
    world.put("limit", "2O0");

    var limit = world.view().value("limit", 1_000_000);
    var received = new ArrayList<Integer>();
    limit.subscribe(received::add);
    world.settle();

    assertEquals(100, limit.get());
    assertEquals(valid, limit.revision());
    assertEquals(List.of(100), received);
    assertTrue(limit.rejection().isPresent());
  }

  @Test
  void shouldPreferTheHistoryToAnOlderLocalCopy(@TempDir Path folder) {
    var options = world.options().localCopy(folder.resolve("copy"));
    world.put("limit", "50");
    try (var earlier = world.ready(ConfigView.on(world.bucket, options))) {
      earlier.value("limit", 1);
      world.settle();
    }
    world.put("limit", "100");
    world.put("limit", "2OO");

    var limit = world.ready(ConfigView.on(world.bucket, options)).value("limit", 1);
    world.settle();

    assertEquals(100, limit.get());
  }

  @Test
  void shouldNotGoBackToATimeWhenTheKeyWasAbsent() {
    world.putAll("limit", "100", "mail.host", "relay");
    world.delete("limit");
    world.putAll("limit", "2OO", "mail.port", "5B7");

    var view = world.view();
    var limit = view.value("limit", 1_000_000);
    var mail = view.bind("mail", Mail.class);
    world.settle();

    assertThrows(InvalidConfigException.class, limit::get);
    assertThrows(InvalidConfigException.class, mail::get);
    assertFalse(limit.isDefault());
  }

  @Test
  void shouldTakeAllPartsOfARecordFromOneTransaction() {
    world.putAll("mail.host", "old", "mail.port", "587");
    world.putAll("mail.host", "new", "mail.port", "5B7");

    var mail = world.view().bind("mail", Mail.class);
    world.settle();

    assertEquals(new Mail("old", 587), mail.get());
  }

  @Test
  void shouldReadTheElementsOfAListInEitherForm() {
    world.putAll("hosts", "east, west", "users.0.name", "ann", "rules.0", "GET,POST");
    var view = world.view();
    var rules = view.value("rules", List.of("ALL"));
    world.settle();

    assertEquals("west", view.value("hosts[1]", "local").get());
    assertEquals("local", view.value("hosts[2]", "local").get());
    assertEquals(Optional.of("ann"), view.get("users[0].name"));
    assertThrows(InvalidConfigException.class, rules::get);
  }
}
