package io.holdfast.locks;

/**
 * A request for a read hold, write hold or permit.
 *
 * @param holders the prefix of the holder's key
 * @param queueing whether to wait if it is unavailable
 */
record SharedWish(SharedKeys keys, String holders, Room room, boolean queueing, Asker asker)
    implements Acquisition.Wish {
  /** Returns a copy for another requester. */
  SharedWish of(Asker other) {
    return new SharedWish(keys, holders, room, queueing, other);
  }

  @Override
  public String name() {
    return keys.name();
  }

  @Override
  public String what() {
    return keys.toString();
  }

  @Override
  public String mode() {
    return keys.line() + room.blockers();
  }

  @Override
  public String obstacle() {
    return room.obstacle();
  }

  @Override
  public Pursuit attempt(Session session, AttemptEnding ending) {
    return new LeasedPursuit(
        session, ending, lease -> new SharedAttempt(session, lease, this, ending));
  }
}
