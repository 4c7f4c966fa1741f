package io.holdfast.locks.internal.protocol;

import io.holdfast.locks.Group;

/** A group observer that also learns which members have crashed. Each leave costs it one read. */
public interface ExpiryObserver extends Group.Observer {
  /** Receives a member whose lease has expired, in addition to its leave. Best effort. */
  void onExpired(Group.Member member);
}
