package io.holdfast.locks.internal.inspect;

import io.holdfast.kv.Entry;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.internal.protocol.LockRecord;

/**
 * A hold or a ticket of any kind of lock. Immutable.
 *
 * @param mode {@code reader} or {@code writer} in a read-write lock, and otherwise empty
 */
public record LockEntry(String mode, Entry entry) {
  /** Returns the details. A ticket has the same headers as a hold. */
  public LockStatus.Holder details() {
    return LockRecord.holder(entry);
  }

  /** Returns the owner and host for display. */
  public String label() {
    return LockRecord.label(entry);
  }

  public boolean isWriter() {
    return mode.equals("writer");
  }

  /** Returns the revision at which it was granted or queued. */
  public long order() {
    return LockRecord.grantRevision(entry);
  }
}
