package io.holdfast.spring;

import java.util.Set;

/**
 * Published after a change to an imported bucket has reached the Spring environment.
 *
 * @param bucket the bucket's name
 * @param keys the keys that were added, changed or removed
 */
public record ConfigChangedEvent(String bucket, Set<String> keys) {
  /** Creates an event with a copy of the keys. */
  public ConfigChangedEvent {
    keys = Set.copyOf(keys);
  }
}
