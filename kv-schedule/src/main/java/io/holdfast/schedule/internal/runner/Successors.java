package io.holdfast.schedule.internal.runner;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.schedule.internal.model.JobReport;
import java.util.concurrent.CompletionStage;

/** Decides whether a draining leader may resign while runs are active. */
public final class Successors {
  /** The value to campaign with. A draining leader of 0.12.0 waits for one that is not empty. */
  public static final Bytes RESPECTS_DRAIN_LOCKS = Bytes.utf8("respects-drain-locks");

  private Successors() {}

  /** Reads whether a candidate is waiting. */
  public static CompletionStage<Boolean> exist(Bucket bucket) {
    return bucket
        .entriesAsync(LockKeys.of(JobReport.ELECTION).tickets())
        .thenApply(tickets -> !tickets.items().isEmpty());
  }
}
