package io.holdfast.locks;

import io.holdfast.kv.Bytes;

/**
 * A request for a mutex.
 *
 * @param value the value to publish while it is held
 * @param queueing whether to wait if it is unavailable
 * @param times the minimum and maximum hold times
 */
record MutexWish(LockKeys keys, Bytes value, boolean queueing, HoldTimes times, Asker asker)
    implements Acquisition.Wish {
  @Override
  public String name() {
    return keys.name();
  }

  @Override
  public Pursuit attempt(Session session, AttemptEnding ending) {
    return session.plain()
        ? new PlainAttempt(session, this, ending)
        : new LeasedPursuit(
            session, ending, lease -> new MutexAttempt(session, lease, this, ending));
  }
}
