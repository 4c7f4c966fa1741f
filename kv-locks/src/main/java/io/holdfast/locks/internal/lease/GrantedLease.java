package io.holdfast.locks.internal.lease;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LeaseGoneException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Names;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.time.ListenerCall;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.Lease;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.metrics.LockListener;
import io.holdfast.locks.internal.protocol.GroupKeys;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.session.LeaseListener;
import io.holdfast.locks.internal.session.LeaseValidity;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The application's view of a lease. Thread-safe: mutable state is confined to the session's
 * mailbox.
 */
final class GrantedLease implements Lease, LeaseListener {
  /** Distinguishes a revocation from the closing of the client, by identity. */
  private static final LossReason REVOKED = new LossReason.Closed();

  private record Renewal(List<CompletableFuture<Void>> results, Scheduler.Cancellation timeout) {}

  private final LeaseClient client;
  private final Session session;
  private final SessionLease lease;
  private final LeaseRef ref;
  private final LeaseValidity validity;
  private final LockListener.Span span;

  /** The listeners that have yet to be notified of a loss. */
  private final Queue<Consumer<LossReason>> lossListeners = new ArrayDeque<>(1);

  private @Nullable LossReason loss;

  /** The renewals that callers are waiting for, by sequence number. */
  private final TreeMap<Long, Renewal> renewals = new TreeMap<>();

  private boolean keptAlive;

  GrantedLease(LeaseClient client, SessionLease lease) {
    this.client = client;
    this.session = client.session;
    this.lease = lease;
    this.ref = lease.ref();
    this.validity = lease.validity();
    this.span = session.events.leasing();
  }

  void start() {
    updateKeepAlive();
    lease.add(this);
  }

  /** A manual renewal is retried by the background loop until it is confirmed. */
  private void updateKeepAlive() {
    lease.keepAlive(keptAlive || !renewals.isEmpty());
  }

  @Override
  public LeaseRef ref() {
    return ref;
  }

  @Override
  public Duration safeFor() {
    return validity.remaining();
  }

  @Override
  public void keepAlive() {
    session.postUrgent(() -> {
      keptAlive = true;
      updateKeepAlive();
    });
  }

  @Override
  public CompletableFuture<Void> renewAsync() {
    var result = session.futures.track(new CompletableFuture<Void>());
    session.postUrgent(() -> beginRenewal(result));
    return session.context.around(result);
  }

  private void beginRenewal(CompletableFuture<Void> result) {
    long number = lease.requestRenewal();
    if (validity.ended() != null) {
      client.fail(result, gone());
      return;
    }
    renewals.computeIfAbsent(number, this::newRenewal).results.add(result);
    updateKeepAlive();
  }

  private Renewal newRenewal(long number) {
    var timeout = session.after(session.options.leaseTtl(), () -> timedOut(number));
    return new Renewal(new ArrayList<>(), timeout);
  }

  private void timedOut(long number) {
    Renewal renewal = renewals.remove(number);
    if (renewal != null) {
      updateKeepAlive();
      var error =
          new IndeterminateException(
              "the store did not confirm the renewal of lease '%s' within %s: renew it again"
                  .formatted(ref, DurationText.of(session.options.leaseTtl())));
      renewal.results.forEach(result -> client.fail(result, error));
    }
  }

  @Override
  public void confirmed() {
    finishRenewals(lease.lastConfirmedRenewal(), null);
    updateKeepAlive();
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // See REVOKED.
  public void onLoss(LossReason reason) {
    span.end();
    finishRenewals(Long.MAX_VALUE, gone());
    if (reason != REVOKED) {
      loss = reason;
      notifyLoss();
    }
  }

  private void notifyLoss() {
    LossReason reason = loss;
    var calls = new ListenerCall("lease '" + ref + "'", session.clock);
    while (reason != null && !lossListeners.isEmpty()) {
      Consumer<LossReason> listener = lossListeners.element();
      session.runOutside(() -> calls.tell(reason, () -> listener.accept(reason)));
      // Afterwards, so that a restart after an error notifies the rest.
      lossListeners.remove();
    }
  }

  private void finishRenewals(long upTo, @Nullable Throwable error) {
    var finished = renewals.headMap(upTo, true);
    for (Renewal renewal : finished.values()) {
      renewal.timeout.cancel();
      renewal.results.forEach(result -> client.finish(result, error));
    }
    finished.clear();
  }

  @Override
  public CompletableFuture<Long> putAsync(String key, Bytes value) {
    if (LockKeys.isLease(Names.checkKey(key)) || GroupKeys.isMember(key)) {
      throw new InvalidArgumentException(
          "cannot attach key '" + key + "': 'lease.' and 'member.' are reserved prefixes");
    }
    if (validity.ended() != null) {
      return CompletableFuture.failedFuture(gone());
    }
    return session.call(
        "attach key '" + key + "'",
        result ->
            session.request(
                bucket -> bucket.putAsync(key, value, WriteOptions.DEFAULT.ownedBy(ref)),
                result::complete,
                error -> {
                  if (error instanceof LeaseGoneException) {
                    lease.verify();
                  }
                  result.completeExceptionally(error);
                }));
  }

  private LeaseGoneException gone() {
    return new LeaseGoneException(session.options.bucket(), ref);
  }

  @Override
  public void onLost(Consumer<LossReason> listener) {
    Consumer<LossReason> wrapped = session.context.around(listener);
    session.post(() -> {
      lossListeners.add(wrapped);
      notifyLoss();
    });
  }

  @Override
  public CompletableFuture<Void> revokeAsync() {
    // A lease that has passed its deadline was lost, not revoked.
    if (validity.ended() == null) {
      validity.end(REVOKED);
    }
    var result = client.newRevocation();
    session.post(() -> {
      var _ = lease.close().thenRun(() -> client.finish(result, lease.deleteFailure()));
    });
    return session.context.around(result);
  }

  @Override
  public void close() {
    client.awaitRevocation(this::revokeAsync);
  }

  @Override
  public String toString() {
    return "Lease[" + ref + "]";
  }
}
