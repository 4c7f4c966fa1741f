package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.simulation.support.ForwardingScheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class ConfigViewTest {
  private final ConfigWorld world = new ConfigWorld();
  private final VirtualScheduler time = world.time;
  private final KeyValueStore store = world.store;
  private final Bucket bucket = world.bucket;

  private <T> T get(CompletionStage<T> stage) {
    return world.get(stage);
  }

  private long put(String key, String value) {
    return world.put(key, value);
  }

  private ConfigView on(String... keys) {
    return ConfigView.on(bucket, world.options().keys(keys));
  }

  /** The expiry leaves no marker, and watch events overtake each listing. */
  @Test
  void shouldRemoveAnExpiredKeyWhileOtherKeysKeepChanging() {
    var listings = SlowAnswers.toListings(world.bucket, Duration.ofMillis(50), world.time);
    var view = world.ready(ConfigView.on(listings, world.options()));
    var soonOver = WriteOptions.DEFAULT.ttl(Duration.ofSeconds(2));
    world.get(world.bucket.putAsync("short", Bytes.utf8("x"), soonOver));
    world.settle();
    assertEquals(Optional.of("x"), view.get("short"));

    for (int i = 1; i <= 1500; i++) { // A quarter of a minute; a view lists every ten seconds.
      world.put("busy", Integer.toString(i));
      assertEquals(Optional.of(Integer.toString(i)), view.get("busy"));
    }

    assertEquals(Optional.empty(), view.get("short"));
  }

  @Test
  void shouldApplyWatchEventsWithoutReloadingTheBucket() {
    var listings = SlowAnswers.toListings(world.bucket, Duration.ofSeconds(1), world.time);
    var view = world.ready(ConfigView.on(listings, world.options()));
    world.time.advance(Duration.ofSeconds(3));
    int before = listings.given();

    for (int i = 1; i <= 100; i++) {
      world.put("a", Integer.toString(i));
      assertEquals(Optional.of(Integer.toString(i)), view.get("a"));
    }
    world.delete("a");
    assertEquals(Optional.empty(), view.get("a"));
    assertEquals(101, view.revision());
    assertEquals(0, listings.given() - before);
  }

  @Test
  void shouldServeNoValueUntilLoaded() {
    put("limit", "7");
    var view = ConfigView.on(bucket, world.options());
    var limit = view.value("limit", Codec.integer(), 1L);
    assertThrows(UnavailableException.class, limit::get);
    assertEquals(ConfigView.State.LOADING, view.state());

    world.ready(view);

    assertEquals(7, limit.get());
    assertEquals(ConfigView.State.CURRENT, view.state());
  }

  @Test
  void shouldUpdateAValueWhenItsKeyChangesOrIsDeleted() {
    var view = world.view();
    var limit = view.value("limit", Codec.integer(), 1L);
    var changes = new ArrayList<String>();
    limit.onChange((before, after) -> changes.add(before + ">" + after));

    long revision = put("limit", "7");
    put("other", "x");
    put("limit", "8");
    put("limit", "8");
    get(bucket.deleteAsync("limit"));
    time.advance(Duration.ofMillis(10));

    assertEquals(List.of("1>7", "7>8", "8>1"), changes);
    assertTrue(limit.isDefault());
    assertTrue(limit.revision() > revision);
  }

  @Test
  void shouldKeepTheLastValidValueAndReportAnInvalidUpdate() {
    var view = world.view();
    var limit = view.value("limit", Codec.integer().checked(n -> n > 0, "greater than 0"), 1L);
    long good = put("limit", "7");

    long bad = put("limit", "-1");

    assertEquals(7, limit.get());
    assertEquals(good, limit.revision());
    var rejection = limit.rejection().orElseThrow();
    assertEquals(bad, rejection.revision());
    assertEquals("'limit' is '-1' and must be a whole number greater than 0", rejection.reason());

    put("limit", "9");
    assertEquals(9, limit.get());
    assertEquals(Optional.empty(), limit.rejection());
  }

  @Test
  void shouldReportAnInvalidInitialValue() {
    long bad = put("limit", "many");
    put("other", "fine");

    var view = world.view();
    var limit = view.value("limit", Codec.integer(), 1L);

    assertThrows(InvalidConfigException.class, limit::get);
    assertEquals(bad, limit.rejection().orElseThrow().revision());
    assertTrue(limit.rejection().orElseThrow().reason().contains("many"));
    assertEquals("fine", view.value("other", Codec.text(), "").get());
  }

  @Test
  void shouldForgetARejectionWhenTheKeyIsDeleted() {
    var view = world.view();
    var limit = view.value("limit", Codec.integer(), 1L);
    put("limit", "7");
    put("limit", "many");

    get(bucket.deleteAsync("limit"));
    time.advance(Duration.ofMillis(10));

    assertEquals(1, limit.get());
    assertEquals(Optional.empty(), limit.rejection());
  }

  @Test
  void shouldRejectAValueWhoseCodecLookupFails() {
    var colours = Map.of("sky", "blue");
    var view = world.view();
    var first = view.value("colour", Codec.text().then(colours::get), "grey");
    var second = view.value("colour", Codec.text(), "");
    var heard = new ArrayList<String>();
    second.onChange((before, after) -> heard.add(after));

    put("colour", "sky");
    put("colour", "sea");

    assertEquals("blue", first.get());
    assertTrue(first.rejection().isPresent());
    assertEquals(List.of("sky", "sea"), heard, "one value's codec held up another value");
  }

  @Test
  void shouldRejectAValueWhoseCodecThrowsAnError() {
    var view = world.view();
    var first =
        view.value(
            "first",
            Codec.text()
                .then(text -> {
                  throw new AssertionError("never " + text);
                }),
            "");
    var second = view.value("second", 0);

    put("first", "x");
    put("second", "1");

    assertEquals(1, second.get(), "one value's codec held up another value");
    assertEquals(
        "'first' is 'x' and must be text: never x", first.rejection().orElseThrow().reason());
  }

  /** A value that cannot be compared with any other. */
  private record Touchy(String text) {
    @Override
    public boolean equals(Object other) {
      throw new IllegalStateException("thrown on purpose by a test's value");
    }

    @Override
    public int hashCode() {
      return text.hashCode();
    }
  }

  @Test
  void shouldUpdateOtherValuesWhenOneValuesEqualsMethodThrows() {
    var view = world.view();
    view.value("first", Codec.text().then(Touchy::new), new Touchy(""));
    var second = view.value("second", 0);
    var heard = new ArrayList<Integer>();
    second.onChange((before, after) -> heard.add(after));

    world.putAll("first", "x", "second", "1");

    assertEquals(List.of(1), heard);
  }

  @Test
  void shouldReportTheExceptionClassWhenACodecGivesNoMessage() {
    var view = world.view();
    var limit =
        view.value(
            "limit",
            Codec.text()
                .then(text -> {
                  throw new IllegalStateException();
                }),
            1L);

    put("limit", "7");

    assertEquals(
        "'limit' is '7' and must be text: java.lang.IllegalStateException",
        limit.rejection().orElseThrow().reason());
  }

  @Test
  void shouldRejectAnInvalidKeyOrOneOutsideItsFilters() {
    var view = world.ready(on("app.>"));

    var failure =
        assertThrows(
            InvalidArgumentException.class, () -> view.value("limit", Codec.integer(), 1L));
    assertTrue(String.valueOf(failure.getMessage()).contains("app.>"), failure::getMessage);
    assertThrows(
        InvalidArgumentException.class, () -> view.value("app..limit", Codec.integer(), 1L));
  }

  @Test
  void shouldRejectAnInvalidBucketName() {
    var options = world.options();

    assertThrows(
        InvalidArgumentException.class, () -> ConfigView.on(store, "app.settings", options));
    assertThrows(
        InvalidArgumentException.class,
        () -> ConfigView.connecting(() -> store, "app.settings", options));
  }

  @Test
  void shouldFailAPendingWaitForReadinessWhenTheViewIsClosed() {
    var view = ConfigView.on(bucket, world.options());
    var loaded = view.readyAsync(Duration.ofHours(1)).toCompletableFuture();
    view.close();

    assertTrue(time.runUntil(loaded::isDone, Duration.ofMinutes(1)), "waits for ever");

    var failure = assertThrows(CompletionException.class, loaded::join);
    assertInstanceOf(UnavailableException.class, failure.getCause());
  }

  @Test
  void shouldContinueAfterAListenerThrows() {
    var view = world.view();
    var text = view.value("text", Codec.text(), "");
    var heard = new ArrayList<String>();
    text.onChange((before, after) -> {
      throw new IllegalStateException("the listener's own");
    });
    text.onChange((before, after) -> heard.add(after));

    put("text", "a");
    put("text", "b");

    assertEquals(List.of("a", "b"), heard);
  }

  @Test
  void shouldShowOnlyKeysThatMatchItsFilters() {
    put("app.a", "1");
    put("else.b", "2");

    var view = world.ready(on("app.>"));

    assertEquals(Set.of("app.a"), view.keys());
    assertEquals(Optional.of("1"), view.get("app.a"));
    assertEquals(Optional.empty(), view.get("else.b"));
  }

  @Test
  void shouldRemoveExpiredKeys() {
    var view = world.view();
    get(bucket.putAsync("flag", Bytes.utf8("on"), WriteOptions.DEFAULT));
    get(bucket.deleteAsync("flag"));
    time.advance(Duration.ofMillis(10));

    assertEquals(Set.of(), view.keys());
  }

  @Test
  void shouldServeOldValuesUntilADeletedBucketIsRecreated() {
    var view = world.view();
    var limit = view.value("limit", Codec.integer(), 1L);
    put("limit", "7");

    get(store.deleteBucketAsync(ConfigWorld.BUCKET));
    time.advance(Duration.ofSeconds(1));
    assertEquals(7, limit.get());
    assertEquals(ConfigView.State.STALE, view.state());
    var next = get(store.createBucketAsync(BucketConfig.of(ConfigWorld.BUCKET)));
    get(next.putAsync("limit", Bytes.utf8("8"), WriteOptions.DEFAULT));
    time.advance(Duration.ofSeconds(30));

    assertEquals(ConfigView.State.CURRENT, view.state());
    assertEquals(8, limit.get());
  }

  @Test
  void shouldKeepItsValuesWhenClosed() {
    var view = world.view();
    var limit = view.value("limit", Codec.integer(), 1L);
    put("limit", "7");

    view.close();
    put("limit", "8");

    assertEquals(7, limit.get());
    assertEquals(ConfigView.State.CLOSED, view.state());
  }

  /** As in a try-with-resources block that opens the scheduler and then the view. */
  @Test
  void shouldNotUseTheSchedulerAfterClose() {
    var threads = new ClosedLater();
    var loaded = world.ready(ConfigView.on(bucket, ConfigOptions.on(threads)));
    var loading = ConfigView.on(bucket, ConfigOptions.on(threads));

    loaded.close();
    loading.close();
    threads.closed = true;
    put("limit", "7");
    store.close();
    time.advance(Duration.ofSeconds(1));

    assertEquals(0, threads.refused);
    assertTrue(loading.readyAsync(Duration.ZERO).toCompletableFuture().isCompletedExceptionally());
  }

  /** The test's scheduler, which can be closed. Confined to the test's thread. */
  private final class ClosedLater extends ForwardingScheduler {
    private boolean closed;
    private int refused;

    ClosedLater() {
      super(time);
    }

    @Override
    public void execute(Runnable task) {
      if (closed) {
        refused++;
        throw new RejectedExecutionException("closed");
      }
      time.execute(task);
    }

    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
      return time.schedule(delay, () -> execute(task));
    }
  }
}
