package io.holdfast.kv.command;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import java.util.List;

/**
 * Identifies priority commands, which keep or release existing resources: renewals, releases,
 * hand-overs, deletes and expiry. They are still accepted when the disk is full (guarantee G15) or
 * the store is overloaded (guarantee G35).
 */
public final class VitalCommands {
  private static final int MAX_OVERTAKING_VALUE_BYTES = 4 << 10;

  private VitalCommands() {}

  /** Returns whether {@code command} has priority. */
  public static boolean include(Command command) {
    if (command instanceof Command.Write write) {
      return include(write.operations(), write.conditions());
    }
    return !(command instanceof Command.CreateBucket
        || command instanceof Command.UpdateBucket
        || command instanceof Command.Copy
        || command instanceof Command.Import
        || (command instanceof Command.SetConsumer set
            && set.action() != Command.SetConsumer.Action.DELETE));
  }

  /**
   * Returns whether a write has priority. Every operation must qualify, so that adding a release
   * cannot give priority to other writes.
   */
  public static boolean include(List<Operation> operations, List<Condition> conditions) {
    for (Operation operation : operations) {
      if (!frees(operation) && !keeps(operation, conditions)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether {@code command} is a write that may overtake others. */
  public static boolean mayOvertake(Command command) {
    return command instanceof Command.Write write
        && mayOvertake(write.operations(), write.conditions());
  }

  /**
   * Returns whether a write has priority and may also overtake queued writes, as renewals and
   * releases do. It must be conditional, since an unconditional delete has to stay behind an
   * earlier put, and must not carry a large value.
   */
  public static boolean mayOvertake(List<Operation> operations, List<Condition> conditions) {
    long valueBytes = 0;
    for (Operation operation : operations) {
      valueBytes += operation instanceof Operation.Put put ? put.value().length() : 0;
    }
    return !conditions.isEmpty()
        && valueBytes <= MAX_OVERTAKING_VALUE_BYTES
        && include(operations, conditions);
  }

  private static boolean frees(Operation operation) {
    return operation instanceof Operation.Delete
        || operation instanceof Operation.Purge
        || operation instanceof Operation.HandOver;
  }

  /**
   * Returns whether the operation conditionally rewrites a key with a TTL or an owner, as a renewal
   * does.
   */
  private static boolean keeps(Operation operation, List<Condition> conditions) {
    return operation instanceof Operation.Put put
        && (put.ttl().isFinite() || put.owner() != null)
        && conditions.stream()
            .anyMatch(
                condition -> condition instanceof Condition.KeyAt at && at.key().equals(put.key()));
  }
}
