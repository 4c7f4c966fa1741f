package io.holdfast.spring;

import java.util.Set;

/**
 * Published after a change to an imported bucket has reached the Spring environment.
 *
 * <p>The change has been checked on copies of the properties beans. A bean's {@code Validator} is
 * skipped if the bean comes from a {@code @Bean} method, has injected values or an init method, is
 * a proxy, differs from a new copy before the first change, or is not an existing singleton. So is
 * one that throws, checks only nested objects or refuses the values in use. None runs if the
 * application's only {@code PropertySourcesPlaceholderConfigurer} has values of its own. A
 * validator can reject a valid value if it depends on state that other code sets later.
 *
 * <p>The check calls the setters of the copies, so a static field has a rejected value for a
 * moment. A static map, collection or nested object can keep it.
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
