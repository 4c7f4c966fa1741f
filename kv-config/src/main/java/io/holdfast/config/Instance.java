package io.holdfast.config;

import io.holdfast.kv.Names;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * A named process that watches a configuration. Immutable.
 *
 * @param name a name unique among the bucket's instances; must be a valid key, see {@link
 *     Names#checkKey}
 * @param labels labels by which an {@link Audience} can select the instance
 */
public record Instance(String name, SortedMap<String, String> labels) {
  /**
   * Creates an instance with a copy of the labels.
   *
   * @throws io.holdfast.kv.InvalidArgumentException if the name is not a valid key
   */
  public Instance {
    Names.checkKey(name);
    labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
  }

  /**
   * Returns this instance's stable position in percentage rollouts.
   *
   * @return the CRC-32C of the UTF-8 name, modulo 100
   */
  public int share() {
    var sum = new CRC32C();
    sum.update(name.getBytes(StandardCharsets.UTF_8));
    return (int) (sum.getValue() % 100);
  }
}
