package io.holdfast.spring.internal.config;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.internal.config.BeanValues.Value;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the changed keys that a properties bean has not followed: it has the same value as before
 * the change, and would have another after a restart. Used by one thread at a time.
 */
final class UnappliedKeys {
  private static final Log log = Log.of(UnappliedKeys.class);

  private final String bucket;
  private final BeanValues values;

  private List<String> unapplied = List.of();

  UnappliedKeys(String bucket, BeanValues values) {
    this.bucket = bucket;
    this.values = values;
  }

  /** Returns the result of the last {@link #find}. */
  List<String> keys() {
    return unapplied;
  }

  /** Call before the refresh. Returns the values of the changed and the still unapplied keys. */
  List<Value> currentValues(Set<String> changed) {
    var keys = new TreeSet<>(changed);
    keys.addAll(unapplied);
    return values.current(keys);
  }

  /**
   * Call after the refresh. Returns all keys that need a restart, and warns of the changed ones.
   */
  List<String> find(List<Value> before, Set<String> changed) {
    List<Value> kept = before.stream().filter(values::isOutdated).toList();
    for (Value value : kept) {
      if (changed.contains(value.key())) {
        log.warn(
            "'{}' changed in bucket '{}', but bean '{}' needs a restart to see that",
            value.key(),
            bucket,
            value.target().bean());
      }
    }
    unapplied = kept.stream().map(Value::key).distinct().sorted().toList();
    return unapplied;
  }
}
