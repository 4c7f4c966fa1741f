package io.holdfast.kv.internal;

import io.holdfast.kv.Entry;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Properties;

/** What a compaction and the audit log must know about the way that settings are stored. */
public final class SettingsLayout {
  /** The reserved key that stores the staged change, as properties. */
  public static final String STAGED_KEY = "_staged";

  /** The prefix of the properties that hold the staged values. */
  public static final String PUT = "put.";

  private SettingsLayout() {}

  /** Returns the name of the bucket in which the instances that follow {@code bucket} report. */
  public static String reportsBucket(String bucket) {
    return bucket + "-instances";
  }

  /** Returns the keys that a staged change sets. Only a marker shows their deletion. */
  static List<String> keysThatNeedMarkers(Entry staged) {

    return fields(staged).stringPropertyNames().stream()
        .filter(name -> name.startsWith(PUT))
        .map(name -> name.substring(PUT.length()))
        .toList();
  }

  /** In a bucket without settings, the key can hold anything. */
  private static Properties fields(Entry staged) {
    var fields = new Properties();
    try {
      fields.load(new StringReader(staged.value().utf8()));
    } catch (IOException | IllegalArgumentException malformed) {
      fields.clear();
    }
    return fields;
  }
}
