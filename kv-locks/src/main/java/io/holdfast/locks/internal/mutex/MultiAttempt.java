package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;
import io.holdfast.locks.internal.hold.AcquireAttempt;
import io.holdfast.locks.internal.hold.Admission;
import io.holdfast.locks.internal.hold.AttemptListener;
import io.holdfast.locks.internal.hold.Granted;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.hold.QueuedAttempt;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.session.AttemptRequests;
import io.holdfast.locks.internal.session.SessionLease;
import java.util.ArrayList;
import java.util.List;

/**
 * Acquires several mutexes under one lease: in one write if all are free, otherwise one by one in
 * key order, which prevents deadlock. Confined to the session's mailbox.
 *
 * <p>Only the last grant is reported to the listener; {@link MultiRequest} keeps the others.
 */
final class MultiAttempt implements AcquireAttempt, AttemptListener {
  private final HoldRegistry registry;
  private final SessionLease lease;
  private final MultiRequest request;
  private final AttemptListener listener;
  private final AttemptRequests requests;

  /** Attempts whose outcome is not known yet. */
  private final List<MutexAttempt> pending = new ArrayList<>();

  /** The wait for the next mutex, among the client's other callers of that mutex. */
  private Admission.Place next = Admission.Place.NONE;

  MultiAttempt(
      HoldRegistry registry, SessionLease lease, MultiRequest request, AttemptListener listener) {
    this.registry = registry;
    this.lease = lease;
    this.request = request;
    this.listener = listener;
    this.requests =
        new AttemptRequests(registry.session(), lease, listener::retrying, this::failed);
  }

  @Override
  public void start() {
    for (LockKeys keys : request.locks()) {
      pending.add(new MutexAttempt(registry.session(), lease, requestFor(keys), this));
    }
    takeAllAtOnce();
  }

  private MutexRequest requestFor(LockKeys keys) {
    return new MutexRequest(
        keys, Bytes.EMPTY, request.queueing(), HoldTimes.ANY, request.requester());
  }

  private void takeAllAtOnce() {
    var all = Transaction.always();
    for (var each : pending) {
      var one = each.immediateTransaction();
      one.conditions().forEach(all::and);
      one.operations().forEach(all::then);
    }
    requests.commit(
        all.build(),
        this::taken,
        why -> notTaken(),
        this::restart,
        error -> {
          if (error instanceof IndeterminateException) {
            List.copyOf(pending).forEach(QueuedAttempt::resolveOutcome);
          } else {
            requests.retryOrFail(error, this::takeAllAtOnce);
          }
        });
  }

  private void taken(Result.Committed committed) {
    var granted = List.copyOf(pending);
    for (int i = 0; i < granted.size(); i++) {
      granted.get(i).granted(committed.token(i), committed.firstRevision() + i);
    }
  }

  private void notTaken() {
    pending.clear();
    if (request.queueing()) {
      // Leaves the acquire window, in which each mutex needs a permit of its own.
      listener.queued();
      takeNext();
    } else {
      request.locks().forEach(registry.session().foreign::suspect);
      busy();
    }
  }

  private void takeNext() {
    next = registry.admission().enter(requestFor(request.next()), this);
  }

  @Override
  public void granted(Granted attempt, FencingToken token, long revision) {
    pending.remove(attempt);
    boolean isLast = request.taken().size() == request.locks().size() - 1;
    if (isLast && request.taken().stream().allMatch(HeldLock::held)) {
      requests.end();
      listener.granted(attempt, token, revision);
      return;
    }
    request.taken().add(HeldLock.begin(registry, attempt, request, token, revision));
    if (isLast) {
      // An earlier lock was lost while waiting for the rest.
      restart();
    } else if (pending.isEmpty()) {
      takeNext();
    }
  }

  @Override
  public void cancel(Runnable sealed) {
    requests.end();
    // Without pending attempts, the multi-lock waits for its next mutex.
    boolean waiting = pending.isEmpty();
    var unsealed = new ArrayList<>(pending);
    Admission.Place left = next;
    left.leave(() -> {
      reportBlocker(left);
      if (waiting) {
        sealed.run();
      }
    });
    for (var each : pending) {
      each.cancel(() -> {
        unsealed.remove(each);
        if (unsealed.isEmpty()) {
          sealed.run();
        }
      });
    }
    pending.clear();
    request.taken().forEach(HeldLock::releaseUnclaimed);
    request.taken().clear();
  }

  private void reportBlocker(Admission.Place place) {
    Entry blocker = place.blocker();
    if (blocker != null) {
      listener.sawHolder(blocker);
    }
  }

  @Override
  public void restart() {
    if (!requests.over()) {
      cancel();
      listener.restart();
    }
  }

  @Override
  public void busy() {
    cancel();
    listener.busy();
  }

  @Override
  public void failed(Throwable error) {
    cancel();
    listener.failed(error);
  }

  @Override
  public void retrying(Throwable error) {
    listener.retrying(error);
  }

  @Override
  public void queued() {
    listener.queued();
  }

  @Override
  public boolean hasLeft() {
    return listener.hasLeft();
  }

  @Override
  public long timeoutNanos() {
    return listener.timeoutNanos();
  }
}
