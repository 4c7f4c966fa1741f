package io.holdfast.kv.internal;

import io.holdfast.kv.Entry;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Properties;

/** What a compaction must know about the way that settings are stored. */
public final class SettingsLayout {
  /** The reserved key that stores the staged change, as properties. */
  public static final String STAGED_KEY = "_staged";

  /**
   * The property that lists, separated by spaces, the staged keys that had no permanent value at
   * the staging. Only a marker shows that such a key was deleted since.
   */
  public static final String UNSET = "unset";

  private SettingsLayout() {}

  /** Returns the {@link #UNSET} keys of a staged change, or none if the entry is something else. */
  public static List<String> unsetKeys(Entry staged) {
    var fields = new Properties();
    try {
      fields.load(new StringReader(staged.value().utf8()));
    } catch (IOException | IllegalArgumentException malformed) {
      return List.of();
    }
    String keys = fields.getProperty(UNSET);
    return keys == null ? List.of() : List.of(keys.split(" ", -1));
  }
}
