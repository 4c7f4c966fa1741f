package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.AuthorHeader;
import io.holdfast.kv.internal.BucketMode;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Deduplicates, validates and applies the writes to one bucket. */
final class WriteProcessor {
  private final BucketState bucket;
  private final WriteCheck check;

  WriteProcessor(BucketState bucket, WriteCheck check) {
    this.bucket = bucket;
    this.check = check;
  }

  /** Deduplicates before validating, so that a retry cannot conflict with its own first attempt. */
  Outcome apply(Command.Write write, ApplyTime now) {
    MessageId id = write.id();
    if (id instanceof MessageId.None) {
      return perform(write, now);
    }
    long hash = ContentHash.of(write);
    long window = bucket.config().duplicateWindow().toNanos();
    Outcome before = bucket.ids.lookup(id, hash, now.leaseNanos(), window);
    bucket.count(); // The lookup may have evicted old IDs and freed quota.
    if (before != null) {
      return before;
    }
    Outcome outcome = perform(write, now);
    bucket.ids.store(id, hash, outcome, now.leaseNanos());
    bucket.count();
    return outcome;
  }

  /**
   * Returns the rejection if the write would fail without recording an outcome, otherwise null.
   * Only writes with conditions or a deadline are checked, since others rarely fail.
   */
  @Nullable Refusal refusalWithoutTrace(Command.Write write, ApplyTime now) {
    boolean limited = !write.conditions().isEmpty() || !write.notAfter().equals(LeaseTime.NEVER);
    return limited && bucket.mode() == BucketMode.NORMAL && write.id() instanceof MessageId.None
        ? check.refusal(write, HandOvers.resolved(write, bucket), now)
        : null;
  }

  private Outcome perform(Command.Write asked, ApplyTime now) {
    Command.Write write = HandOvers.resolved(asked, bucket);
    Refusal refusal =
        bucket.mode() == BucketMode.NORMAL ? check.refusal(asked, write, now) : readOnly();
    return refusal == null
        ? bucket.perform(withAuthor(write, asked.author()), now)
        : new Outcome.Refused(refusal);
  }

  private static Command.Write withAuthor(Command.Write write, String author) {
    if (author.isEmpty()) {
      return write;
    }
    List<Operation> operations =
        write.operations().stream().map(each -> AuthorHeader.set(each, author)).toList();
    return new Command.Write(
        write.bucket(), write.conditions(), operations, write.id(), write.notAfter());
  }

  Outcome importEntries(Command.Import entries, ApplyTime now) {
    Refusal refusal = null;
    if (bucket.mode() != (entries.mirror() ? BucketMode.MIRROR : BucketMode.NORMAL)) {
      refusal = readOnly();
    } else if (bucket.lastRevision() != entries.after()) {
      refusal =
          new Refusal(
              Refusal.Code.CONDITION_FAILED,
              entries.bucket(),
              -1,
              entries.after(),
              bucket.lastRevision());
    } else if (!entries.items().isEmpty()) {
      var write =
          new Command.Write(
              entries.bucket(), List.of(), entries.operations(), MessageId.NONE, LeaseTime.NEVER);
      refusal = check.refusal(write, write, now);
    }
    return refusal == null ? bucket.importEntries(entries, now) : new Outcome.Refused(refusal);
  }

  private Refusal readOnly() {
    return Refusal.of(Refusal.Code.READ_ONLY, bucket.mode().name());
  }
}
