package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.WrongRevisionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests atomic edits and rollbacks. */
class ConfigWriterTest {
  private final ConfigWorld world = new ConfigWorld();
  private final ConfigWriter writer = ConfigWriter.on(world.bucket);

  record Limits(
      int most, Duration longest, List<String> hosts, Optional<String> note, Inner inner) {}

  record Inner(TimeUnit unit, boolean on) {}

  @Test
  void shouldRoundTripAJavaRecordThroughTheBucket() {
    var limits =
        new Limits(
            7,
            Duration.ofMillis(1500),
            List.of("a", "b"),
            Optional.of("x"),
            new Inner(TimeUnit.DAYS, true));
    var view = world.view();
    var read = view.bind("limits", Limits.class);

    long revision = world.get(writer.edit().put("limits", limits).commitAsync());
    world.settle();

    assertEquals(limits, read.get());
    assertEquals(revision, view.revision());

    world.get(writer.edit().put("limits.note", Optional.empty()).commitAsync());
    world.settle();
    assertEquals(Optional.empty(), read.get().note());
  }

  @Test
  void shouldDeliverAMultiKeyEditAsOneChange() {
    world.put("old", "1");
    var diffs = new ArrayList<String>();
    world.view().onChange(">", diff -> diffs.add(diff.changes().toString()));

    world.get(writer.edit().put("a", 1).put("b", "2").delete("old").put("a", 3).commitAsync());
    world.settle();

    assertEquals(List.of("[added 'a', added 'b', removed 'old']"), diffs);
    assertEquals(Optional.of("3"), world.view().get("a"));
  }

  @Test
  void shouldPreviewAnEditWithoutWriting() {
    world.put("a", "1");
    world.put("b", "1");
    var edit = writer.edit().put("a", 2).put("b", 1).delete("b").put("c", 3).delete("none");

    var preview = world.get(edit.previewAsync());

    assertEquals("revision 2 to 2: [changed 'a', removed 'b', added 'c']", preview.toString());
    assertEquals(preview.changes().toString(), diffOf(edit, 2));
  }

  @Test
  void shouldNotReadTheHistoryForASnapshotOrPreview() {
    long first = world.put("a", "1");
    var listings = SlowAnswers.toListings(world.bucket, Duration.ZERO, world.time);
    var present = ConfigWriter.on(listings);

    assertEquals(first, world.get(present.snapshotAsync()).revision());
    assertEquals(1, world.get(present.edit().put("a", 2).previewAsync()).changes().size());

    assertEquals(2, listings.given(), "the history was read");
  }

  private String diffOf(ConfigEdit edit, long before) {
    long after = world.get(edit.commitAsync());
    return world.get(writer.diffAsync(before, after)).changes().toString();
  }

  @Test
  void shouldRejectAnEditAfterAConcurrentWrite() {
    world.put("a", "1");
    long seen = world.get(writer.snapshotAsync()).revision();
    world.put("b", "1");

    var late = writer.edit().put("a", 2).onlyAt(seen).commitAsync().toCompletableFuture();
    world.settle();

    var refused = assertThrows(CompletionException.class, late::join);
    var why = assertInstanceOf(WrongRevisionException.class, refused.getCause());
    assertEquals(
        "bucket '%s' is at revision 2, expected 1: review the newer changes and try again"
            .formatted(world.bucket.name()),
        why.getMessage());
    assertEquals(Optional.of("1"), world.get(writer.snapshotAsync()).get("a"));
    assertEquals(3, world.get(writer.edit().put("a", 2).onlyAt(2).commitAsync()));
  }

  @Test
  void shouldRejectValuesThatCouldNotBeReadBack() {
    var edit = writer.edit();

    assertThrows(InvalidArgumentException.class, () -> edit.put("a", new Object()));
    assertThrows(InvalidArgumentException.class, () -> edit.put("a", List.of("x,y")));
    assertThrows(InvalidArgumentException.class, () -> edit.put("a", List.of(" x")));
    assertThrows(InvalidArgumentException.class, () -> edit.put("a", List.of(List.of("x"))));
    assertThrows(InvalidArgumentException.class, edit::commitAsync);
  }

  @Test
  void shouldReportPastValuesAndDifferences() {
    long first = world.put("a", "1");
    world.put("b", "1");
    long third = world.put("a", "2");
    world.delete("b");
    long last = world.put("c", "1");

    assertEquals(Optional.of("1"), world.get(writer.atAsync(first)).get("a"));
    assertEquals(List.of("a", "b"), List.copyOf(world.get(writer.atAsync(third)).keys()));
    assertEquals(
        "revision 3 to 5: [removed 'b', added 'c']",
        world.get(writer.diffAsync(third, last)).toString());
    assertTrue(world.get(writer.diffAsync(last, last)).isEmpty());
    assertEquals(0, world.get(writer.atAsync(0)).keys().size());
  }

  @Test
  void shouldRollBackAsANewRevision() {
    // Reported for another library: there is no rollback.
    // https://github.com/spring-cloud/spring-cloud-config/issues/1248
    world.put("a", "1");
    long good = world.put("b", "1");
    world.putAll("a", "2", "c", "2");
    world.delete("b");
    long bad = world.view().revision();

    long back = world.get(writer.rollBackAsync(good));

    assertTrue(back > bad, back + " is not after " + bad);
    assertTrue(world.get(writer.diffAsync(good, back)).isEmpty());
    assertEquals(back, world.get(writer.rollBackAsync(good)), "there was nothing to do");

    world.get(writer.rollBackAsync(bad));
    assertEquals(List.of("a", "c"), List.copyOf(world.view().keys()));
  }

  @Test
  void shouldRollBackOnlyTheRequestedKeys() {
    long good = world.get(writer.edit().put("app.a", 1).put("db.a", 1).commitAsync());
    world.putAll("app.a", "2", "db.a", "2");

    world.get(writer.rollBackAsync(good, "db.>"));

    assertEquals(Optional.of("2"), world.view().get("app.a"));
    assertEquals(Optional.of("1"), world.view().get("db.a"));
  }

  @Test
  void shouldRefuseARevisionInTheMiddleOfATransaction() {
    world.putAll("host", "old", "port", "25");
    world.putAll("host", "new", "port", "587", "user", "me");

    for (long part : List.of(3L, 4L)) {
      var refused =
          assertInstanceOf(
              InvalidArgumentException.class, failure(writer.rollBackAsync(part, "host")));
      assertEquals(
          "revision "
              + part
              + " of bucket 'settings' is inside a transaction that spans revisions 3 to"
              + " 5: use 5 to include it or 2 to exclude it",
          refused.getMessage());
      assertInstanceOf(InvalidArgumentException.class, failure(writer.diffAsync(part, 5)));
    }
    assertEquals(5, world.get(writer.snapshotAsync()).revision(), "nothing was written");
    assertEquals(6, world.get(writer.rollBackAsync(2, "host")));
  }

  @Test
  void shouldReportWhenTheHistoryIsTooShort() {
    Bucket brief = world.get(world.store.createBucketAsync(BucketConfig.of("brief")));
    long first = world.get(brief.putAsync("a", Bytes.utf8("1"), WriteOptions.DEFAULT));
    world.get(brief.putAsync("a", Bytes.utf8("2"), WriteOptions.DEFAULT));
    var tooFar = ConfigWriter.on(brief).rollBackAsync(first);

    assertInstanceOf(NotFoundException.class, failure(tooFar));
    assertInstanceOf(InvalidArgumentException.class, failure(writer.atAsync(99)));
  }

  private Throwable failure(CompletionStage<?> stage) {
    return Waiting.causeOf(assertThrows(CompletionException.class, () -> world.get(stage)));
  }
}
