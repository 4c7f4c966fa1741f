package io.holdfast.locks;

import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A latch stored in one key; see {@code docs/lock-protocol.md}. */
final class CountedLatch implements Latch {
  private static final int LONGEST_PART = 100;

  private final Session session;
  private final NamedLatch latch;

  CountedLatch(Session session, NamedLatch latch) {
    this.session = session;
    this.latch = latch;
  }

  @Override
  public String name() {
    return latch.name();
  }

  @Override
  public CompletableFuture<Integer> countAsync() {
    return session.askAsync(
        bucket -> bucket.getAsync(latch.key()),
        found -> LatchState.of(latch, found.orElse(null)).left());
  }

  @Override
  public CompletableFuture<Void> countDownAsync(String part) {
    int length = part.getBytes(StandardCharsets.UTF_8).length;
    if (length < 1 || length > LONGEST_PART) {
      throw new InvalidArgumentException(
          "a part of " + latch + " must have 1 to " + LONGEST_PART + " UTF-8 bytes, got " + length);
    }
    return count(LockKeys.encode(part));
  }

  @Override
  public CompletableFuture<Void> countDownAsync() {
    // No escaped part name has this form.
    return count("=" + session.newId());
  }

  private CompletableFuture<Void> count(String part) {
    CompletableFuture<Void> counted = session.promises.make();
    session.post(() -> new CountDown(session, latch, part, counted).look());
    return counted;
  }

  @Override
  public CompletableFuture<Boolean> awaitAsync(Duration timeout) {
    return new LatchWait(session, latch, timeout).start();
  }

  @Override
  public boolean await(Duration timeout) throws InterruptedException {
    return Asking.await(awaitAsync(timeout), open -> {});
  }

  @Override
  public CompletableFuture<Void> deleteAsync() {
    var delete =
        Transaction.always()
            .then(new Operation.Purge(latch.key(), Headers.NONE, MarkerTimes.MARKER))
            .build();
    return session
        .askAsync(bucket -> bucket.commitAsync(delete), result -> result)
        .thenAccept(deleted -> {});
  }
}
