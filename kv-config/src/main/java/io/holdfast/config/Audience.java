package io.holdfast.config;

import io.holdfast.kv.InvalidArgumentException;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Selects the instances that see a staged change: those that have all the labels and whose {@link
 * Instance#share} is below the percentage. Raising the percentage only adds instances. Immutable;
 * start from {@link #percent(int)}.
 *
 * @param percent the percentage of instances, 0 to 100; approximate in a small fleet
 * @param labels the labels and values that an instance must have
 * @param maxRejections how many instances may reject the change before it is withdrawn, or {@link
 *     Integer#MAX_VALUE} for no limit
 */
public record Audience(int percent, SortedMap<String, String> labels, int maxRejections) {
  /**
   * Creates an audience with a copy of the labels.
   *
   * @throws InvalidArgumentException if a number is out of range
   */
  public Audience {
    if (percent < 0 || percent > 100) {
      throw new InvalidArgumentException("percent must be 0 to 100, got " + percent);
    }
    if (maxRejections < 0) {
      throw new InvalidArgumentException("maxRejections must be 0 or more, got " + maxRejections);
    }
    labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
  }

  /**
   * Selects a percentage of all instances, with no limit on rejections.
   *
   * @param percent the percentage, 0 to 100
   * @return the audience
   * @throws InvalidArgumentException if the percentage is out of range
   */
  public static Audience percent(int percent) {
    return new Audience(percent, new TreeMap<>(), Integer.MAX_VALUE);
  }

  /**
   * Restricts the audience to instances with the given labels.
   *
   * @param required the labels and values that an instance must have
   * @return a copy with this setting
   */
  public Audience labels(Map<String, String> required) {
    return new Audience(percent, new TreeMap<>(required), maxRejections);
  }

  /**
   * Withdraws the change automatically when too many instances reject it.
   *
   * @param max the number of rejections to tolerate
   * @return a copy with this setting
   * @throws InvalidArgumentException if {@code max} is negative
   */
  public Audience maxRejections(int max) {
    return new Audience(percent, labels, max);
  }

  /**
   * Tests whether an instance belongs to this audience.
   *
   * @param instance the instance to test
   * @return true if its share and labels match
   */
  public boolean includes(Instance instance) {
    return instance.share() < percent
        && instance.labels().entrySet().containsAll(labels.entrySet());
  }
}
