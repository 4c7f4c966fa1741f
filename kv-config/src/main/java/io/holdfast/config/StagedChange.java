package io.holdfast.config;

import io.holdfast.config.internal.snapshot.Snapshots;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A change that only some instances see until it is promoted or dropped; see {@link Rollout}.
 * Immutable. {@link #toString} shows no values.
 *
 * <p>It is stored under one key of the configuration bucket, so it arrives through the same watch
 * and a view still shows a single revision. The format is properties: {@code put.KEY}, {@code
 * delete.KEY}, {@code percent}, {@code label.NAME}, {@code most-refusals}, {@code since} and {@code
 * withdrawn}.
 *
 * @param revision the revision at which it was staged; changing the audience does not change it
 * @param audience the instances that see it
 * @param values the new value of each key; an empty optional deletes the key
 * @param withdrawn the reason it was withdrawn after too many rejections, or empty if it is active
 */
public record StagedChange(
    long revision,
    Audience audience,
    SortedMap<String, Optional<String>> values,
    String withdrawn) {

  /** Creates a staged change with a copy of the values. */
  public StagedChange {
    values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
  }

  /**
   * Returns its new values for a setting, which is a key or the prefix of a record's keys in any
   * spelling. An empty prefix matches every key.
   */
  List<Optional<String>> valuesOf(String setting) {
    String beginning = setting.isEmpty() ? "" : withoutSpelling(setting);
    return values.entrySet().stream()
        .filter(each -> withoutSpelling(each.getKey()).startsWith(beginning))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Returns the letters and digits of each segment, in lower case and followed by a dot. */
  private static String withoutSpelling(String key) {
    return key.replace('[', '.').replaceAll("[^\\p{L}\\p{N}.]", "").toLowerCase(Locale.ROOT) + ".";
  }

  /**
   * Compares this change with a snapshot.
   *
   * @param now the current values
   * @return the differences that promoting this change would make
   */
  public ConfigDiff changes(ConfigSnapshot now) {
    return ConfigDiff.between(now, Snapshots.staged(now, revision, values, key -> true));
  }

  @Override
  public String toString() {
    return "revision " + revision + " for " + audience + ": " + values.keySet();
  }
}
