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
