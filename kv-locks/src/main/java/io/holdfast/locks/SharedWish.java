package io.holdfast.locks;

/**
 * A wish for a hold that others may have at the same time. Immutable.
 *
 * @param holders what the holder's key is to begin with
 * @param queueing whether to wait for it behind others
 * @param asker who will have it
 */
record SharedWish(SharedKeys keys, String holders, Room room, boolean queueing, Asker asker)
    implements Acquisition.Wish {
  /** The same wish of {@code other}. */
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
