package io.holdfast.locks;

/**
 * One side of a read-write lock, with self-deadlock detection.
 */
final class ReadWriteAccess extends QueuedAccess {
  private final ReadWriteHolds holds;
  private final SharedKeys keys;
  private final boolean writing;

  private ReadWriteAccess(
      LockClient client, SharedKeys keys, String holders, Room room, boolean writing) {
    super(client, keys, holders, room);
    this.holds = client.readWriteHolds();
    this.keys = keys;
    this.writing = writing;
  }

  static Acquirable toRead(LockClient client, SharedKeys keys, Room room) {
    return new ReadWriteAccess(client, keys, keys.readers(), room, false);
  }

  static Acquirable toWrite(LockClient client, SharedKeys keys) {
    return new ReadWriteAccess(client, keys, keys.writers(), Room.toWrite(keys), true);
  }

  @Override
  void checkMayWait(Asker asker) {
    var writer = holds.held(keys.writers(), asker);
    if (writer != null) {
      throw SelfDeadlockException.ofWriter(name(), writer.token());
    }
    var reader = writing ? holds.held(keys.readers(), asker) : null;
    if (reader != null) {
      throw SelfDeadlockException.ofReader(name(), reader.token());
    }
  }
}
