package io.holdfast.config;

import io.holdfast.config.ConfigSnapshot.Item;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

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
  /** The reserved key that stores the staged change. */
  static final String KEY = "_staged";

  private static final String PUT = "put.";
  private static final String DELETE = "delete.";
  private static final String PERCENT = "percent";
  private static final String LABEL = "label.";
  private static final String MOST_REFUSALS = "most-refusals";
  private static final String SINCE = "since";
  private static final String WITHDRAWN = "withdrawn";

  /** Creates a staged change with a copy of the values. */
  public StagedChange {
    values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
  }

  /**
   * Parses the value of {@link #KEY}.
   *
   * @param revision the entry's revision
   * @throws InvalidArgumentException if the value is malformed
   */
  static StagedChange read(long revision, Bytes text) {
    var fields = PropertiesText.read("the staged change", text.utf8());
    var values = new TreeMap<String, Optional<String>>();
    PropertiesText.under(PUT, fields).forEach((key, value) -> values.put(key, Optional.of(value)));
    PropertiesText.under(DELETE, fields).keySet().forEach(key -> values.put(key, Optional.empty()));
    try {
      return new StagedChange(
          Long.parseLong(fields.getOrDefault(SINCE, Long.toString(revision))),
          new Audience(
              Integer.parseInt(fields.getOrDefault(PERCENT, "none")),
              PropertiesText.under(LABEL, fields),
              Integer.parseInt(
                  fields.getOrDefault(MOST_REFUSALS, Integer.toString(Integer.MAX_VALUE)))),
          values,
          fields.getOrDefault(WITHDRAWN, ""));
    } catch (NumberFormatException e) {
      throw new InvalidArgumentException(
          "the staged change at revision " + revision + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Serializes a change for {@link #read}. */
  Bytes text() {
    var fields = new TreeMap<String, String>();
    values.forEach(
        (key, value) -> fields.put((value.isPresent() ? PUT : DELETE) + key, value.orElse("")));
    fields.put(PERCENT, Integer.toString(audience.percent()));
    audience.labels().forEach((name, value) -> fields.put(LABEL + name, value));
    if (audience.mostRefusals() < Integer.MAX_VALUE) {
      fields.put(MOST_REFUSALS, Integer.toString(audience.mostRefusals()));
    }
    if (revision > 0) {
      fields.put(SINCE, Long.toString(revision));
    }
    if (!withdrawn.isEmpty()) {
      fields.put(WITHDRAWN, withdrawn);
    }
    return Bytes.utf8(PropertiesText.write(fields));
  }

  boolean isSeenBy(Instance instance) {
    return withdrawn.isEmpty() && audience.includes(instance);
  }

  /** Returns whether it deletes a key under {@code prefix}; an empty prefix matches every key. */
  boolean deletesUnder(String prefix) {
    String beginning = prefix.isEmpty() ? "" : prefix + ".";
    return values.entrySet().stream()
        .anyMatch(each -> each.getValue().isEmpty() && each.getKey().startsWith(beginning));
  }

  /**
   * Compares this change with a snapshot.
   *
   * @param now the current values
   * @return the differences that promoting this change would make
   */
  public ConfigDiff changes(ConfigSnapshot now) {
    return ConfigDiff.between(now, in(now, key -> true));
  }

  /** Returns {@code stored} with the change applied to the keys that {@code followed} accepts. */
  ConfigSnapshot in(ConfigSnapshot stored, Predicate<String> followed) {
    var items = new TreeMap<>(stored.items());
    values.forEach(
        (key, value) -> {
          if (followed.test(key)) {
            value.ifPresentOrElse(
                text -> items.put(key, new Item(revision, Bytes.utf8(text))),
                () -> items.remove(key));
          }
        });
    return new ConfigSnapshot(stored.revision(), items, revision);
  }

  @Override
  public String toString() {
    return "revision " + revision + " for " + audience + ": " + values.keySet();
  }
}
