package io.holdfast.schedule.internal.model;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.Run.Cause;
import io.holdfast.schedule.Run.Outcome;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class RunRecordsTest {
  private static final Run BEGUN =
      new Run(
          17,
          Cause.RERUN,
          Instant.parse("2026-07-06T01:30:00Z"),
          Instant.parse("2026-07-06T01:30:12.5Z"),
          null,
          Outcome.BEGUN,
          2,
          new FencingToken(3, 41),
          "host 1",
          "");

  /** Both operators and later releases read this format. */
  @Test
  void shouldWriteOneTextLinePerField() {
    assertEquals(
        """
        number: 17
        cause: rerun
        attempt: 2
        scheduled: 2026-07-06T01:30:00Z
        started: 2026-07-06T01:30:12.500Z
        outcome: begun
        skipped: 2
        token: 0000000000000000003.0000000000000000041
        by: host 1
        """,
        RunRecords.write(BEGUN).utf8());
  }

  @Test
  void shouldRoundTripARunRecord() {
    var failed =
        RunRecords.ended(
            BEGUN, BEGUN.started().plusSeconds(60), new IllegalStateException("a: b\r\nnumber: 7"));

    assertEquals(BEGUN, RunRecords.read(RunRecords.write(BEGUN)));
    var read = requireNonNull(RunRecords.read(RunRecords.write(failed)));
    assertEquals(17, read.number());
    assertEquals(failed.ended(), read.ended());
    assertEquals(2, read.skipped());
    assertEquals("java.lang.IllegalStateException: a: b number: 7", read.error());
  }

  @Test
  void shouldIgnoreUnknownFields() {
    var later = Bytes.utf8("colour: green\n" + RunRecords.write(BEGUN).utf8());

    assertEquals(BEGUN, RunRecords.read(later));
    assertNull(RunRecords.read(Bytes.utf8("by somebody else")));
  }
}
