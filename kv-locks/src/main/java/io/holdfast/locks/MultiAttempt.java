package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;
import java.util.ArrayList;
import java.util.List;

/**
 * Acquires several mutexes under one lease: in one write if all are free, otherwise one by one in
 * key order, which prevents deadlock. Confined to the session's mailbox.
 *
 * <p>Only the last grant is reported to the listener; {@link MultiWish} keeps the others.
 */
final class MultiAttempt implements Pursuit, AttemptEnding {
  private final HoldRegistry registry;
  private final Lease lease;
  private final MultiWish wish;
  private final AttemptEnding ending;
  private final AttemptRequests requests;

  /** Attempts whose outcome is not known yet. */
  private final List<MutexAttempt> asked = new ArrayList<>();

  MultiAttempt(HoldRegistry registry, Lease lease, MultiWish wish, AttemptEnding ending) {
    this.registry = registry;
    this.lease = lease;
    this.wish = wish;
    this.ending = ending;
    this.requests = new AttemptRequests(registry.session(), lease, ending::hindered, this::failed);
  }

  @Override
  public void start() {
    wish.locks().forEach(this::ask);
    takeAllAtOnce();
  }

  private MutexAttempt ask(LockKeys keys) {
    var one = new MutexWish(keys, Bytes.EMPTY, wish.queueing(), HoldTimes.ANY, wish.asker());
    var attempt = new MutexAttempt(registry.session(), lease, one, this);
    asked.add(attempt);
    return attempt;
  }

  private void takeAllAtOnce() {
    var all = Transaction.always();
    for (var each : asked) {
      var one = each.takingAtOnce();
      one.conditions().forEach(all::and);
      one.operations().forEach(all::then);
    }
    requests.commit(
        all.build(),
        this::taken,
        why -> notTaken(),
        this::gone,
        error -> {
          if (error instanceof IndeterminateException) {
            List.copyOf(asked).forEach(Attempt::sealAndTell);
          } else {
            requests.again(error, this::takeAllAtOnce);
          }
        });
  }

  private void taken(Result.Committed committed) {
    var granted = List.copyOf(asked);
    for (int i = 0; i < granted.size(); i++) {
      granted.get(i).granted(committed.token(i), committed.firstRevision() + i);
    }
  }

  private void notTaken() {
    asked.clear();
    if (wish.queueing()) {
      takeNext();
    } else {
      wish.locks().forEach(registry.session().foreign::suspect);
      busy();
    }
  }

  private void takeNext() {
    ask(wish.next()).start();
  }

  @Override
  public void granted(Granted attempt, FencingToken token, long revision) {
    asked.remove(attempt);
    boolean isLast = wish.taken().size() == wish.locks().size() - 1;
    if (isLast && wish.taken().stream().allMatch(HeldLock::held)) {
      requests.end();
      ending.granted(attempt, token, revision);
      return;
    }
    wish.taken().add(HeldLock.begin(registry, attempt, HoldTimes.ANY, token, revision));
    if (isLast) {
      // An earlier lock was lost while waiting for the rest.
      gone();
    } else if (asked.isEmpty()) {
      takeNext();
    }
  }

  @Override
  public void giveUp() {
    requests.end();
    asked.forEach(Attempt::giveUp);
    asked.clear();
    wish.taken().forEach(HeldLock::releaseUnclaimed);
    wish.taken().clear();
  }

  @Override
  public void gone() {
    if (!requests.over()) {
      giveUp();
      ending.gone();
    }
  }

  @Override
  public void busy() {
    giveUp();
    ending.busy();
  }

  @Override
  public void failed(Throwable error) {
    giveUp();
    ending.failed(error);
  }

  @Override
  public void hindered(Throwable error) {
    ending.hindered(error);
  }

  @Override
  public void queued() {
    ending.queued();
  }
}
