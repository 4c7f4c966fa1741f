package io.holdfast.locks.internal.barrier;

import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.locks.Latch;
import io.holdfast.locks.internal.hold.Acquirer;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.MarkerTimes;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.Update;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A latch stored in one key; see {@code docs/contributing/lock-protocol.md}. */
public final class CountedLatch implements Latch {
  private static final int MAX_PART_BYTES = 100;

  private final Session session;
  private final NamedLatch latch;

  public CountedLatch(Session session, NamedLatch latch) {
    this.session = session;
    this.latch = latch;
  }

  @Override
  public String name() {
    return latch.name();
  }

  @Override
  public CompletableFuture<Integer> countAsync() {
    return session.callOnce(
        bucket -> bucket.getAsync(latch.key()),
        found -> LatchState.of(latch, found.orElse(null)).left());
  }

  @Override
  public CompletableFuture<Void> countDownAsync(String part) {
    int length = part.getBytes(StandardCharsets.UTF_8).length;
    if (length < 1 || length > MAX_PART_BYTES) {
      throw new InvalidArgumentException(
          "a part of "
              + latch
              + " must have 1 to "
              + MAX_PART_BYTES
              + " UTF-8 bytes, got "
              + length);
    }
    return count(LockKeys.encode(part));
  }

  @Override
  public CompletableFuture<Void> countDownAsync() {
    // No escaped part name has this form.
    return count("=" + session.newId());
  }

  /** A retried or delayed request counts only once, because the latch lists the part. */
  private CompletableFuture<Void> count(String part) {
    return session.update(
        "count down " + latch,
        bucket -> bucket.getAsync(latch.key()),
        (found, uncertain) -> {
          var state = LatchState.of(latch, found.orElse(null));
          return Update.Step.commit(state.isDone(part) ? null : state.countDown(part));
        });
  }

  @Override
  public CompletableFuture<Boolean> awaitAsync(Duration timeout) {
    return new LatchWait(session, latch, timeout).start();
  }

  @Override
  public boolean await(Duration timeout) throws InterruptedException {
    return Acquirer.await(awaitAsync(timeout), open -> {});
  }

  @Override
  public CompletableFuture<Void> deleteAsync() {
    var delete =
        Transaction.always()
            .then(new Operation.Purge(latch.key(), Headers.NONE, MarkerTimes.MARKER))
            .build();
    return session
        .callOnce(bucket -> bucket.commitAsync(delete), result -> result)
        .thenAccept(deleted -> {});
  }
}
