package io.holdfast.election.internal.partition;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.Excerpt;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.util.regex.Pattern;

/**
 * Where one set is stored; see {@code docs/contributing/lock-protocol.md}.
 *
 * @param set the name of the set, its group and the election of its planner
 * @param lockPrefix the prefix of the names of its partitions' mutexes
 * @param planPrefix the prefix of the keys that hold each member's share
 */
public record PartitionKeys(String set, String lockPrefix, String planPrefix) {
  static final String PLAN_PREFIX = "plan.";

  /** Excludes the slash, which separates the set from the partition in a lock name. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,100}");

  public static PartitionKeys of(String set) {
    if (!isName(set)) {
      throw new InvalidArgumentException(
          "partition set name '"
              + Excerpt.of(set)
              + "' must be 1 to 100 letters, digits, '-', '_' or '.'");
    }
    return new PartitionKeys(set, set + '/', PLAN_PREFIX + LockKeys.encode(set) + '.');
  }

  static boolean isName(String set) {
    return NAME.matcher(set).matches();
  }

  /** Returns the name of a partition's mutex. */
  public String lock(String partition) {
    if (partition.isEmpty()) {
      throw new InvalidArgumentException(
          "a partition of set '" + set + "' has an empty name: use a name such as 'tenant-42'");
    }
    checkUnicode("partition", partition);
    return lockPrefix + partition;
  }

  /** An unpaired surrogate would be stored as a question mark. */
  void checkUnicode(String kind, String name) {
    if (name.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      throw new InvalidArgumentException(
          "%s '%s' of set '%s' has an unpaired surrogate: use valid Unicode text"
              .formatted(kind, Excerpt.of(name), set));
    }
  }

  String plan(String member) {
    return planPrefix + LockKeys.encode(member);
  }

  /** Returns a filter for the shares of all members. */
  public String plans() {
    return planPrefix + '*';
  }

  String memberOf(String planKey) {
    return LockKeys.decode(planKey.substring(planPrefix.length()));
  }
}
