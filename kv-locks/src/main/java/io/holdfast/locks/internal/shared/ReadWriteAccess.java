package io.holdfast.locks.internal.shared;

import io.holdfast.locks.SelfDeadlockException;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.hold.ReadWriteHolds;
import io.holdfast.locks.internal.protocol.RequesterId;
import io.holdfast.locks.internal.protocol.SharedKeys;

/** One side of a read-write lock, with self-deadlock detection. */
final class ReadWriteAccess extends QueuedAccess {
  private final ReadWriteHolds holds;
  private final SharedKeys keys;
  private final boolean writing;

  private ReadWriteAccess(
      HoldRegistry registry,
      SharedKeys keys,
      String holders,
      AdmissionRule admission,
      HoldTimes times,
      boolean writing) {
    super(registry, keys, holders, admission, times);
    this.holds = registry.readWriteHolds();
    this.keys = keys;
    this.writing = writing;
  }

  static ReadWriteAccess toRead(
      HoldRegistry registry, SharedKeys keys, HoldTimes times, boolean afterWriters) {
    var admission =
        afterWriters ? AdmissionRule.toReadAfterWriters(keys) : AdmissionRule.toRead(keys);
    return new ReadWriteAccess(registry, keys, keys.readers(), admission, times, false);
  }

  static ReadWriteAccess toWrite(HoldRegistry registry, SharedKeys keys, HoldTimes times) {
    return new ReadWriteAccess(
        registry, keys, keys.writers(), AdmissionRule.toWrite(keys), times, true);
  }

  @Override
  void checkMayWait(RequesterId requester) {
    var writer = holds.held(keys.writers(), requester);
    if (writer != null) {
      throw new SelfDeadlockException(
          name(), writer.token(), "use the write hold, downgrade it, or release it first");
    }
    var reader = writing ? holds.held(keys.readers(), requester) : null;
    if (reader != null) {
      throw new SelfDeadlockException(
          name(), reader.token(), "release the read hold before acquiring the write lock");
    }
  }
}
