package io.holdfast.kv.internal.engine.command;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.LockWrites;
import java.util.List;

/**
 * Identifies the commands that keep or release existing resources: renewals, releases, hand-overs,
 * deletes and expiry. They are still accepted when the disk is full (guarantee G15).
 */
public final class VitalCommands {

  private VitalCommands() {}

  /** Returns whether a full disk accepts {@code command}. */
  public static boolean include(Command command) {
    if (command instanceof Command.Write write) {
      return include(write.operations(), write.conditions());
    }
    return !(command instanceof Command.CreateBucket
        || command instanceof Command.CreateBucketAt
        || command instanceof Command.UpdateBucket
        || command instanceof Command.Copy
        || command instanceof Command.Import
        || (command instanceof Command.SetConsumer set
            && set.action() != Command.SetConsumer.Action.DELETE));
  }

  /** Returns whether a full disk accepts a write. Every operation must qualify. */
  public static boolean include(List<Operation> operations, List<Condition> conditions) {
    for (Operation operation : operations) {
      if (!frees(operation) && !keeps(operation, conditions)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether {@code command} may overtake others. */
  public static boolean mayOvertake(Command command) {
    if (command instanceof Command.KeepAlive keepAlive) {
      return keepAlive.renewals().stream()
          .allMatch(renewal -> LockWrites.isProtocolKey(renewal.lease().key()));
    }
    return command instanceof Command.Write write
        && mayOvertake(write.operations(), write.conditions());
  }

  /** Returns whether a write is a renewal or release of the lock protocol, which has priority. */
  public static boolean mayOvertake(List<Operation> operations, List<Condition> conditions) {
    return LockWrites.hasPriority(operations);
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
