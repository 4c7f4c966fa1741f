package io.holdfast.election.internal.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.internal.partition.Notes.Kind;
import io.holdfast.election.internal.partition.Notes.Note;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.store.InMemoryStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NotesTest {
  @Test
  void shouldKeepAnyTextInNamesAndErrors() {
    var notes = new Notes("a.b", "pod 1\n", List.of(new Note(Kind.FAILED, "ü =41", "x\ny z")));

    assertEquals(notes, Notes.read(notes.write()));
  }

  @Test
  void shouldFitTheFailuresOfTheLargestSetInOneMessage() {
    var all =
        Stream.generate(() -> new Note(Kind.FAILED, UUID.randomUUID().toString(), "€".repeat(500)))
            .limit(14_000)
            .toList();

    Bytes stored = new Notes("s", "m", all).write();

    assertTrue(stored.length() < PartitionList.MAX_BYTES);
    assertEquals(14_000, Notes.read(stored).all().size());
  }

  @Test
  void shouldSkipWhatALaterReleaseMayAdd() {
    var read = Notes.read(Gzip.write("notes/1 s m more\nNEW p \nKEPT q  more\nKEPT\n"));

    assertEquals(new Notes("s", "m", List.of(new Note(Kind.KEPT, "q", ""))), read);
    assertNull(Notes.read(Gzip.write("notes/2 s m\n")));
    assertNull(Notes.read(Bytes.utf8("notes/1 s m\n")));
  }

  @Test
  void shouldReadTheNotesAndListsOfEarlierReleases() {
    var notes = Notes.read(Gzip.write("notes/1 s m\nFAILED p oops\n"));
    var list = PartitionList.read(Gzip.write("partitions/1 30000 5\np\n"));

    assertEquals(List.of(new Note(Kind.FAILED, "p", "oops")), notes.all());
    assertEquals(
        new PartitionList(
            Set.of("p"), Duration.ofSeconds(30), Instant.ofEpochMilli(5), Instant.EPOCH, 0),
        list);
  }

  @Test
  void shouldOnlyAppendFieldsToTheHeaderThatEarlierReleasesRead() {
    var list =
        new PartitionList(Set.of("p"), Duration.ofSeconds(30), null, Instant.ofEpochMilli(7), 2);

    assertEquals(List.of("partitions/1 30000 0 7 2", "p"), Gzip.read(list.write(), 100));
    assertEquals(list, PartitionList.read(list.write()));
  }

  @Test
  void shouldReadEveryKindThatAReleaseHasStored() {
    String kinds =
        "SITTING_OUT ALL_FAILING NO_SUCCESS OVERDUE FAILED SLOW STARVED RETRYING STOPPING KEPT DELAYED";
    for (String kind : kinds.split(" ", -1)) {
      var notes = Notes.read(Gzip.write("notes/1 s m\n" + kind + " p why\n"));

      assertEquals(List.of(new Notes.Note(Notes.Kind.valueOf(kind), "p", "why")), notes.all());
    }
  }

  @Test
  void shouldLimitTheTotalOfTheSharesAndNotesInAReport() throws InterruptedException {
    Bytes manyLines = Gzip.write("notes/1 s m\n" + "KEPT p \n".repeat(49_999));
    Bytes longLines = Gzip.write("partitions/1 0 0\n" + "p".repeat(500_000));
    String notes = PartitionReport.NOTES.replace("*", "m");

    assertEquals(List.of(), report(notes, manyLines, 4));
    assertThrows(InvalidArgumentException.class, () -> report(notes, manyLines, 5));
    String error =
        assertThrows(InvalidArgumentException.class, () -> report("plan.s.m", longLines, 34))
            .getMessage();
    assertTrue(error.contains("200000 lines or 16 MiB"), error);
  }

  private static List<PartitionReport> report(String prefix, Bytes value, int count)
      throws InterruptedException {
    try (var store = InMemoryStore.open()) {
      Bucket bucket = store.createBucket(BucketConfig.of("b"));
      for (int i = 0; i < count; i++) {
        bucket.put(prefix + i, value);
      }
      return PartitionReport.of("b", bucket.entries().items(), Instant.EPOCH);
    }
  }
}
