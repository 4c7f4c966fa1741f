package io.holdfast.locks.internal.session;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.logging.Log;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Sends the keep-alives of one client. When a lease is due, the request also takes those that are
 * half way there, so that leases soon come due together. If the store has no keep-alives, as during
 * an upgrade, leases are renewed by writing for a while. Confined to the session's mailbox.
 */
final class KeepAlives {
  /** How long the client writes before it tries a keep-alive again. */
  static final Duration RETRY_AFTER = Duration.ofSeconds(30);

  /** Stays within the capacity that a server reserves for one client's renewals. */
  private static final int MAX_UNANSWERED = 8;

  private static final int SEARCHES_PER_TTL = 100;

  private static final Log log = Log.of(KeepAlives.class);

  private final Session session;
  private final Set<LeaseRenewal> leases = new LinkedHashSet<>();
  private final Set<Request> unanswered = new HashSet<>();

  // The leases to send. Those for which a caller waits go first.
  private final Set<LeaseRenewal> awaited = new LinkedHashSet<>();
  private final Set<LeaseRenewal> due = new LinkedHashSet<>();

  private long retryNanos;
  private long searchedNanos;

  KeepAlives(Session session) {
    this.session = session;
    this.retryNanos = session.leaseClock.nanos();
    this.searchedNanos = retryNanos;
  }

  /** Returns whether the store is worth a keep-alive. */
  boolean isAvailable() {
    return session.openBucket() instanceof LeaseKeeper
        && session.leaseClock.nanos() - retryNanos >= 0;
  }

  boolean mayFailOver() {
    return session.openBucket() instanceof LeaseKeeper keeper && keeper.mayFailOver();
  }

  void add(LeaseRenewal lease) {
    leases.add(lease);
  }

  void remove(LeaseRenewal lease) {
    leases.remove(lease);
    withdraw(lease);
  }

  /** Removes a lease's waiting keep-alive, if it has one. */
  void withdraw(LeaseRenewal lease) {
    awaited.remove(lease);
    due.remove(lease);
  }

  /**
   * Sends a lease's keep-alive as soon as there is room.
   *
   * @param requested whether a caller is waiting for it
   */
  void submit(LeaseRenewal lease, boolean requested) {
    if (requested) {
      due.remove(lease);
      awaited.add(lease);
    } else if (!awaited.contains(lease) && due.add(lease)) {
      addNearlyDue(lease.ttl());
    }
    sendWaiting();
  }

  /** After a late reply, all its leases are due at once, and each would search all the others. */
  private void addNearlyDue(Duration ttl) {
    long now = session.leaseClock.nanos();
    if (now - searchedNanos < ttl.toNanos() / SEARCHES_PER_TTL) {
      return;
    }
    searchedNanos = now;
    for (LeaseRenewal other : leases) {
      if (other.isNearlyDue() && !awaited.contains(other)) {
        due.add(other);
      }
    }
  }

  boolean isFull() {
    // Requests that get no reply must not take up the room until they time out.
    unanswered.removeIf(request -> session.leaseClock.nanos() - request.overdueNanos > 0);
    return unanswered.size() >= MAX_UNANSWERED;
  }

  private void sendWaiting() {
    while (!(awaited.isEmpty() && due.isEmpty()) && !isFull()) {
      var request = new Request();
      // Neither kind can starve the other.
      request.take(awaited, LeaseKeeper.MAX_LEASES / 2);
      request.take(due, LeaseKeeper.MAX_LEASES);
      request.take(awaited, LeaseKeeper.MAX_LEASES);
      request.send();
    }
  }

  /** One request, for several leases. */
  private final class Request {
    private final List<LeaseRenewal.KeepAlive> parts = new ArrayList<>();
    private long overdueNanos;

    void take(Set<LeaseRenewal> waiting, int upTo) {
      for (var each = waiting.iterator(); each.hasNext() && parts.size() < upTo; ) {
        LeaseRenewal lease = each.next();
        each.remove();
        if (lease.isWanted()) {
          parts.add(lease.beginKeepAlive());
        }
      }
    }

    void send() {
      if (parts.isEmpty()) {
        return;
      }
      var renewals = parts.stream().map(LeaseRenewal.KeepAlive::renewal).toList();
      boolean urgent =
          parts.size() == LeaseKeeper.MAX_LEASES
              || parts.stream().anyMatch(LeaseRenewal.KeepAlive::urgent);
      overdueNanos =
          session.leaseClock.nanos() + LeaseKeeper.Renewal.shortestTtl(renewals).toNanos() / 4;
      unanswered.add(this);
      session.requestUrgent(
          bucket -> keepAlive(bucket, renewals, urgent), this::onReply, this::onError);
    }

    private void onReply(LeaseKeeper.Result result) {
      var refused = Set.copyOf(result.refused());
      var behind = Set.copyOf(result.behind());
      for (int i = 0; i < parts.size(); i++) {
        LeaseRenewal.KeepAlive part = parts.get(i);
        if (behind.contains(i)) {
          part.lease().onStoreBehind();
        } else if (refused.contains(i)) {
          part.lease().onKeepAliveRefused(part);
        } else {
          part.lease().onKeptAlive(part, result.leaseNanos());
        }
      }
      end();
    }

    private void onError(Throwable error) {
      if (Session.isRetryable(error) || error instanceof NotFoundException) {
        parts.forEach(part -> part.lease().onKeepAliveFailed(part, error));
      } else {
        log.debug("The store refused a keep-alive; renewing leases with writes", error);
        retryNanos = session.leaseClock.nanos() + RETRY_AFTER.toNanos();
        parts.forEach(part -> part.lease().onKeepAliveRefused(part));
      }
      end();
    }

    private void end() {
      unanswered.remove(this);
      sendWaiting();
    }
  }

  private static CompletionStage<LeaseKeeper.Result> keepAlive(
      Bucket bucket, List<LeaseKeeper.Renewal> renewals, boolean urgent) {
    return bucket instanceof LeaseKeeper keeper
        ? keeper.keepAlive(renewals, urgent)
        : CompletableFuture.failedStage(
            new InvalidArgumentException("bucket '" + bucket.name() + "' has no keep-alives"));
  }
}
