package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;
import java.util.List;

/** Waiting readers of one lease that acquire in one write. Confined to the session's mailbox. */
final class ReaderGroup {
  /** Each reader needs one condition, and the admission rule up to two. */
  private static final int SIZE = Transaction.MAX_CONDITIONS - 2;

  /** The readers of one round trip, which takes no more writes than the acquire window allows. */
  static final int MAX_READERS = 16 * SIZE - 1;

  private final List<SharedAttempt> readers;

  private ReaderGroup(List<SharedAttempt> readers) {
    this.readers = readers;
  }

  /** Acquires for readers that have no writer's ticket before theirs. */
  static void admit(List<SharedAttempt> readers, AdmissionRule admission) {
    for (int from = 0; from < readers.size(); from += SIZE) {
      new ReaderGroup(readers.subList(from, Math.min(readers.size(), from + SIZE))).send(admission);
    }
  }

  private void send(AdmissionRule admission) {
    var all = Transaction.always();
    admission.conditions().forEach(all::and);
    for (var reader : readers) {
      var own = reader.joinGroup();
      own.conditions().forEach(all::and);
      own.operations().forEach(all::then);
    }
    // Not through one attempt's requests, because the others need the reply even if it has ended.
    readers
        .get(0)
        .session
        .request(
            bucket -> bucket.commitAsync(all.build()),
            this::decide,
            error -> readers.forEach(reader -> reader.groupFailed(error)));
  }

  private void decide(Result result) {
    if (result instanceof Result.Committed committed) {
      for (int i = 0; i < readers.size(); i++) {
        // Each reader wrote its hold and then deleted its ticket.
        readers.get(i).granted(committed.token(2 * i), committed.firstRevision() + 2L * i);
      }
    } else if (result instanceof Result.Refused why && why.conditionIndex() >= 0) {
      readers.forEach(SharedAttempt::groupRefused);
    } else {
      readers.get(0).lease.verify();
      readers.forEach(SharedAttempt::groupDisowned);
    }
  }
}
