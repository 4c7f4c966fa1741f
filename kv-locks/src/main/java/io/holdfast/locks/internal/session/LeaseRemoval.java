package io.holdfast.locks.internal.session;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.internal.protocol.LeasedKey;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Removes a lease from the store once its validity has ended. Confined to the session's mailbox.
 */
final class LeaseRemoval {
  private static final Log log = Log.of(SessionLease.class);
  private static final int MAX_DELETE_ATTEMPTS = 10;

  /** The attempts without a timer for a lease kept after closing: a closed client may have none. */
  private static final int IMMEDIATE_ATTEMPTS = 3;

  /** When the lease is deleted. */
  enum Policy {
    /** At once, or after the safety margin if holders may still be working. */
    DELETE,
    /** As {@link #DELETE}, except that only closing deletes a lease with working holders. */
    KEEP_AFTER_LOSS,
    /**
     * As {@link #DELETE}, except that a closed lease stays until {@link #deleteIfAwaitingHolders}
     * or its expiry.
     */
    KEEP_AFTER_CLOSE
  }

  private enum Phase {
    NOT_STARTED,
    /** The lease stays in the store, so that its holders can stop. */
    AWAITING_HOLDERS,
    /** The lease is being deleted, is left to expire, or is gone. */
    REMOVING
  }

  /** Completes when the lease is deleted or left to expire, with whether it was still alive. */
  final CompletableFuture<Boolean> gone = new CompletableFuture<>();

  /** Completes when the deletion has succeeded, has failed, or must wait for a timer. */
  final CompletableFuture<Void> attempted = new CompletableFuture<>();

  Policy policy = Policy.DELETE;

  /** Why the lease could not be deleted. */
  @Nullable Throwable failure;

  private final Session session;
  private final LeasedKey record;
  private final Function<Bucket, CompletionStage<Boolean>> deletion;
  private Phase phase = Phase.NOT_STARTED;
  private Scheduler.Cancellation timer = () -> {};

  LeaseRemoval(
      Session session, LeasedKey record, Function<Bucket, CompletionStage<Boolean>> deletion) {
    this.session = session;
    this.record = record;
    this.deletion = deletion;
  }

  /** Ends a lease whose holders need no time to stop. It is repeated after an error. */
  void now() {
    timer.cancel();
    phase = Phase.AWAITING_HOLDERS;
    if (policy == Policy.KEEP_AFTER_CLOSE) {
      gone.complete(true);
    } else {
      deleteIfAwaitingHolders();
    }
  }

  /** Gives the holders as much time to stop as expiry would. It is repeated after an error. */
  void afterMargin() {
    timer.cancel();
    phase = Phase.AWAITING_HOLDERS;
    if (policy != Policy.KEEP_AFTER_LOSS) {
      timer = session.afterUrgent(session.margin(record.ttl()), this::deleteUnlessBusy);
    }
  }

  /** Leaves the lease to expire, even if the client closes. It is repeated after an error. */
  void byExpiry() {
    timer.cancel();
    phase = Phase.REMOVING;
    timer = session.afterUrgent(record.ttl(), () -> gone.complete(true));
  }

  /** Leaves the lease to expire if deleting it would delay the renewals of others. */
  private void deleteUnlessBusy() {
    if (phase == Phase.AWAITING_HOLDERS && session.hasRenewalBacklog()) {
      timer = session.afterUrgent(record.ttl(), this::expired);
    } else {
      deleteIfAwaitingHolders();
    }
  }

  private void expired() {
    if (phase == Phase.AWAITING_HOLDERS && session.hasRenewalBacklog()) {
      phase = Phase.REMOVING;
      gone.complete(true);
    } else {
      deleteIfAwaitingHolders();
    }
  }

  /** Deletes the lease now, if it only stays for its holders to stop. */
  void deleteIfAwaitingHolders() {
    if (phase == Phase.AWAITING_HOLDERS) {
      phase = Phase.REMOVING;
      timer.cancel();
      send(session.backoff(), 1, false);
    }
  }

  /** {@code uncertain} is whether an earlier request may have been applied. */
  private void send(Backoff backoff, int attempt, boolean uncertain) {
    session.requestUrgent(
        deletion,
        alive -> {
          attempted.complete(null);
          gone.complete(alive || uncertain);
        },
        error -> {
          boolean sent = uncertain || error instanceof IndeterminateException;
          if (Session.isRetryable(error)
              && policy == Policy.KEEP_AFTER_CLOSE
              && attempt < IMMEDIATE_ATTEMPTS) {
            send(backoff, attempt + 1, sent);
            return;
          }
          attempted.complete(null);
          if (Session.isRetryable(error) && attempt < MAX_DELETE_ATTEMPTS) {
            session.afterUrgent(backoff.next(), () -> send(backoff, attempt + 1, sent));
          } else {
            log.debug(
                "Lease {} was not deleted; it will expire after its TTL", record.key(), error);
            failure = error instanceof NotFoundException ? null : error;
            gone.complete(failure != null);
          }
        });
  }
}
