package io.holdfast.schedule.internal.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.Run.Cause;
import io.holdfast.schedule.Run.Outcome;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunHistoryTest {
  private static final int KEPT = 20;

  private static Run run(long number, Instant tick, Outcome outcome) {
    Instant ended = outcome == Outcome.BEGUN ? null : tick;
    var token = new FencingToken(1, number);
    return new Run(number, Cause.RERUN, tick, tick, ended, outcome, 0, token, "host", "");
  }

  /** An owner of release 0.12.0 leaves an interrupted attempt behind, however long it runs. */
  @Test
  void shouldRepeatAnOldInterruptedAttemptAndTheLatestTick() throws Exception {
    Instant early = Instant.parse("2027-01-01T00:00:00Z");
    Instant late = early.plusSeconds(60);
    try (var store = InMemoryStore.open()) {
      Bucket bucket = store.createBucket(BucketConfig.of("jobs"));
      bucket.put("job.bill.rerun.3", RunRecords.write(run(3, early, Outcome.BEGUN)));
      bucket.put("job.bill.run.10", RunRecords.write(run(30, late, Outcome.BEGUN)));

      var repeated = new ArrayList<Instant>();
      for (int i = 0; i < 3; i++) {
        var state = new JobState("bill", bucket.entries(JobState.filter("bill")).items());
        Run old = state.history().unfinished().orElse(null);
        if (old != null) {
          repeated.add(old.scheduled());
          Run again = run(state.history().nextNumber(), old.scheduled(), Outcome.SUCCEEDED);
          bucket.commit(state.recordRerun(again, KEPT));
        }
      }

      assertEquals(List.of(early, late), repeated);
    }
  }
}
