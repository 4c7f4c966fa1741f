package io.holdfast.schedule.internal.runner;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.schedule.internal.model.JobReport;
import java.util.concurrent.CompletionStage;

/**
 * Decides whether a draining leader may resign while runs are active. Earlier versions ignore drain
 * locks and would start those jobs again, so candidates declare that they respect them.
 */
public final class Successors {
  /** The value that this version campaigns with. Earlier versions use an empty one. */
  public static final Bytes RESPECTS_DRAIN_LOCKS = Bytes.utf8("respects-drain-locks");

  private Successors() {}

  /** Reads whether there are waiting candidates and all of them respect drain locks. */
  public static CompletionStage<Boolean> respectDrainLocks(Bucket bucket) {
    return bucket
        .entriesAsync(LockKeys.of(JobReport.ELECTION).tickets())
        .thenApply(tickets ->
            !tickets.items().isEmpty()
                && tickets.items().stream()
                    .noneMatch(ticket -> ticket.value().equals(Bytes.EMPTY)));
  }
}
