package io.holdfast.cli.support;

import java.util.LinkedHashMap;

/** The fields of a JSON object, in the order in which they are printed. */
public final class Fields extends LinkedHashMap<String, Object> {
  private static final long serialVersionUID = 1L;

  public static Fields of(String name, Object value) {
    return new Fields().and(name, value);
  }

  public Fields and(String name, Object value) {
    put(name, value);
    return this;
  }
}
