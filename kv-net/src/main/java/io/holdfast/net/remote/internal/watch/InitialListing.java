package io.holdfast.net.remote.internal.watch;

import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.net.internal.wire.Subjects;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.net.remote.internal.request.Call.Effect;
import io.holdfast.net.remote.internal.request.Call.Lane;
import io.holdfast.net.remote.internal.request.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a watch's consumer has delivered the whole initial state, or never will. Holdfast
 * counts the pending entries exactly. On NATS the count can be wrong, and a purge can move or stall
 * the consumer. Confined to the watch's mailbox.
 */
final class InitialListing {
  private final WatchManager manager;
  private final String bucket;
  private final Start start;
  private final KeyFilters filters;
  private final WatchPosition position;
  private final StallDetector stalls;

  /** The result of {@link #countKeys} just before the consumer was created. */
  private long expectedKeys;

  /** Whether a consumer info request is in flight. */
  private boolean infoRequested;

  InitialListing(
      WatchManager manager,
      String bucket,
      Start start,
      KeyFilters filters,
      WatchPosition position,
      WatchListener listener) {
    this.manager = manager;
    this.bucket = bucket;
    this.start = start;
    this.filters = filters;
    this.position = position;
    this.stalls =
        new StallDetector(
            listener instanceof StallDetector.ProgressListener timed
                ? timed::onProgress
                : () -> {});
  }

  /** Prepares for a new consumer, which must not be created before the result completes. */
  CompletionStage<Void> prepare(Executor mailbox) {
    infoRequested = false;
    return countKeys().thenAccept(keys -> mailbox.execute(() -> expectedKeys = keys));
  }

  /** Counts the keys to list if the purge of one could hide the others. Otherwise, returns 0. */
  private CompletionStage<Long> countKeys() {
    String filter = filters.serverFilters(false).get(0);
    boolean listing =
        start instanceof Start.Latest && position.revision() == 0 && !position.synced();
    return listing && !Subjects.isLiteral(filter) && manager.server().purgeMovesConsumers()
        ? manager.streams().countKeys(bucket, filter, Lane.RESERVED)
        : CompletableFuture.completedFuture(0L);
  }

  /** Returns whether a new consumer was moved to the end, where it may deliver nothing. */
  boolean wasSkippedByPurge(ConsumerSubscription consumer, long pending, long lastRevision) {
    return pending < expectedKeys && consumer.firstCounted() >= lastRevision;
  }

  /** Returns whether the server's count is too low, and would end the listing early. */
  boolean wasMiscountedByPurge(ConsumerSubscription consumer, AckSubject delivery) {
    return expectedKeys > 0 && delivery.revision() < consumer.firstCounted();
  }

  /** Records a new consumer, or one that waits for the client. */
  void resetStallDetection() {
    stalls.reset();
  }

  void delivered(long revision) {
    stalls.delivered(revision);
  }

  /** Records a heartbeat from NATS, and returns whether the listing has stopped before its end. */
  boolean isStuckAfterHeartbeat(long scannedRevision, boolean awaitsFlowControl) {
    if (awaitsFlowControl || position.synced()) {
      stalls.reset();
      return false;
    }
    return stalls.idleAt(scannedRevision);
  }

  /** Returns whether {@code delivery} ends the listing or, after the sync, a later backlog. */
  boolean isCaughtUp(ConsumerSubscription consumer, AckSubject delivery) {
    return trustsPendingCount() ? delivery.pending() == 0 : consumer.completes(delivery);
  }

  /**
   * Returns whether the deliveries leave it open if the listing is complete. Under continuous
   * writes, nats-server 2.9.10 keeps counting entries that were overwritten.
   */
  boolean needsConsumerInfo(ConsumerSubscription consumer, AckSubject delivery, long lastRevision) {
    boolean mayBeLast = delivery.revision() >= lastRevision || consumer.mayComplete(delivery);
    return mayBeLast && !infoRequested && !trustsPendingCount();
  }

  /** Asks the server, and runs {@code ifComplete} in the mailbox if the listing is complete. */
  void requestConsumerInfo(ConsumerSubscription consumer, Executor mailbox, Runnable ifComplete) {
    infoRequested = true;
    Outgoing request = consumer.info();
    manager
        .requester()
        .send(
            new Call("watch bucket '" + bucket + "'", Lane.RESERVED, Effect.READ, left -> request))
        .whenComplete(
            (reply, failure) -> mailbox.execute(() -> onConsumerInfo(consumer, reply, ifComplete)));
  }

  /** If the request failed, the next delivery repeats it. */
  private void onConsumerInfo(
      ConsumerSubscription consumer, @Nullable Reply reply, Runnable ifComplete) {
    infoRequested = false;
    if (!position.synced()
        && reply != null
        && reply.error().isEmpty()
        && consumer.isCaughtUp(reply.result())) {
      ifComplete.run();
    }
  }

  private boolean trustsPendingCount() {
    return manager.server().holdfast() || position.synced();
  }
}
