package io.holdfast.locks;

/** One side of a read-write lock, with self-deadlock detection. */
final class ReadWriteAccess extends QueuedAccess {
  private final ReadWriteHolds holds;
  private final SharedKeys keys;
  private final boolean writing;

  private ReadWriteAccess(
      HoldRegistry registry, SharedKeys keys, String holders, Room room, boolean writing) {
    super(registry, keys, holders, room);
    this.holds = registry.readWriteHolds();
    this.keys = keys;
    this.writing = writing;
  }

  static Acquirable toRead(HoldRegistry registry, SharedKeys keys, Room room) {
    return new ReadWriteAccess(registry, keys, keys.readers(), room, false);
  }

  static Acquirable toWrite(HoldRegistry registry, SharedKeys keys) {
    return new ReadWriteAccess(registry, keys, keys.writers(), Room.toWrite(keys), true);
  }

  @Override
  void checkMayWait(Asker asker) {
    var writer = holds.held(keys.writers(), asker);
    if (writer != null) {
      throw new SelfDeadlockException(
          name(), writer.token(), "use the write hold, downgrade it, or release it first");
    }
    var reader = writing ? holds.held(keys.readers(), asker) : null;
    if (reader != null) {
      throw new SelfDeadlockException(
          name(), reader.token(), "release the read hold before acquiring the write lock");
    }
  }
}
