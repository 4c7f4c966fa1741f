package io.holdfast.locks.internal.lease;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.locks.Group;
import io.holdfast.locks.Lease;
import io.holdfast.locks.Leases;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.internal.hold.Acquirer;
import io.holdfast.locks.internal.protocol.GroupKeys;
import io.holdfast.locks.internal.protocol.LeaseRecord;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Grants leases and manages their shutdown. Mutable state is confined to the session's mailbox. */
public final class LeaseClient implements Leases {
  private static final Log log = Log.of(LeaseClient.class);
  private static final Duration MIN_TTL = Duration.ofMillis(100);
  private static final Duration MAX_TTL = Duration.ofDays(1);

  /** A membership or observation, which runs until it or the client is closed. */
  interface Activity {
    void start();

    /** Starts again after an error has ended the client's leases. */
    void restart();

    void stop();
  }

  final Session session;
  private final Runnable afterClose;
  private final Set<Activity> activities = new LinkedHashSet<>();
  private final CompletableFuture<Void> leasesEnded = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private boolean closing;

  /**
   * Creates a client.
   *
   * @param afterClose releases resources that the client owns
   */
  public LeaseClient(KeyValueStore store, LocksOptions options, Runnable afterClose) {
    this.session = new Session(store, options.bucketUnlessSet(BUCKET));
    this.afterClose = afterClose;
    session.supervise(reason -> List.copyOf(activities).forEach(Activity::restart));
  }

  @Override
  public CompletableFuture<Lease> grantAsync(Duration ttl) {
    if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
      throw new InvalidArgumentException(
          "lease ttl must be 100 ms to one day, got " + DurationText.of(ttl));
    }
    session.requireTransactions("leases");
    CompletableFuture<Lease> result = session.futures.create();
    session.post(() -> grant(ttl, result, true));
    CompletableFuture<Lease> visible = session.context.around(result);
    var _ =
        visible.whenComplete((lease, error) -> {
          if (error != null) {
            // Withdraws the grant, or revokes it if it arrived while the caller gave up.
            result.cancel(false);
            var ignored = result.thenAccept(LeaseClient::revokeUnclaimed);
          }
        });
    return visible;
  }

  @Override
  public Lease grant(Duration ttl) throws InterruptedException {
    return Acquirer.await(grantAsync(ttl), LeaseClient::revokeUnclaimed);
  }

  private static void revokeUnclaimed(Lease lease) {
    var _ = lease.revokeAsync();
  }

  private void grant(Duration ttl, CompletableFuture<Lease> result, boolean mayRepeat) {
    if (closing) {
      fail(result, closedError());
      return;
    }
    var lease = session.createLease(newRecord(ttl, Purpose.LEASE));
    lease.whenReady(
        () -> {
          // The TTL counts from the first request, so an outage can use it up.
          if (mayRepeat && lease.validity().ended() != null && !result.isDone()) {
            grant(ttl, result, false);
            return;
          }
          var granted = new GrantedLease(this, lease);
          granted.start();
          session.runOutside(() -> {
            if (!result.complete(granted)) {
              revokeUnclaimed(granted);
            }
          });
        },
        retried -> {},
        error -> fail(result, error));
  }

  LeaseRecord newRecord(Duration ttl, Purpose purpose) {
    return new LeaseRecord(LockKeys.lease(session.newId()), session.options.owner(), ttl, purpose);
  }

  @Override
  public Group group(String name) {
    return new LeasedGroup(this, GroupKeys.of(name));
  }

  /** Starts an activity, unless the client is closed. Returns whether it did. */
  boolean start(Activity activity) {
    if (!closing) {
      activities.add(activity);
      activity.start();
    }
    return !closing;
  }

  void stop(Activity activity) {
    activities.remove(activity);
    activity.stop();
  }

  /** Completes a caller's future outside the mailbox; a null error means success. */
  void finish(CompletableFuture<Void> result, @Nullable Throwable error) {
    if (error == null) {
      session.runOutside(() -> result.complete(null));
    } else {
      fail(result, error);
    }
  }

  void fail(CompletableFuture<?> result, Throwable error) {
    session.runOutside(() -> result.completeExceptionally(error));
  }

  /** Returns the future of a revocation. Closing the client has already revoked every lease. */
  CompletableFuture<Void> newRevocation() {
    return closed.isDone() ? CompletableFuture.completedFuture(null) : session.futures.create();
  }

  static UnavailableException closedError() {
    return new UnavailableException("the lease client is closed");
  }

  @Override
  public CompletableFuture<Void> closeAsync() {
    session.post(this::end);
    return session.context.around(closed.copy());
  }

  /** Closes the client, and leaves its leases to expire if the store does not answer in time. */
  public CompletableFuture<Void> closeAsync(Duration timeout) {
    var done = closeAsync();
    session.post(() -> session.giveUpAfter(timeout, leasesEnded));
    return done;
  }

  private void end() {
    if (!closing) {
      closing = true;
      List.copyOf(activities).forEach(this::stop);
      var unusedEnd = leasesEnded.thenRun(() -> session.runOutside(this::ended));
      var _ = session.close().thenRun(() -> leasesEnded.complete(null));
    }
  }

  private void ended() {
    closed.complete(null);
    session.futures.end();
    afterClose.run();
  }

  @Override
  public void close() {
    awaitRevocation(this::closeAsync);
  }

  /** Waits for a revocation on behalf of a {@code close} method, which must not throw. */
  void awaitRevocation(Supplier<CompletableFuture<Void>> revocation) {
    try {
      Closing.await(revocation, session.options.closeTimeout());
    } catch (TimeoutException | ExecutionException e) {
      log.warn("Cannot revoke a lease, so it will expire after its TTL: {}", e.toString());
    }
  }
}
