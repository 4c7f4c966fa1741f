package io.holdfast.net.server.internal.connection;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The options of a {@code CONNECT} frame. Verbose, pedantic and echo default to true; the others
 * are off by default.
 */
record ConnectOptions(
    boolean verbose,
    boolean pedantic,
    boolean echo,
    boolean headers,
    boolean noResponders,
    int protocol) {
  /** The options that apply before {@code CONNECT}. */
  static final ConnectOptions DEFAULT = new ConnectOptions(true, true, true, false, false, 0);

  /**
   * Parses the options, ignoring unknown fields.
   *
   * @throws IOException if {@code json} is not a JSON object
   */
  static ConnectOptions parse(Bytes json) throws IOException {
    if (json.isEmpty()) {
      return DEFAULT;
    }
    @Nullable Map<String, Object> fields = JSON.std.mapFrom(json.toArray());
    if (fields == null) {
      throw new IOException("CONNECT contains null instead of a JSON object");
    }
    return new ConnectOptions(
        flag(fields, "verbose", true),
        flag(fields, "pedantic", true),
        flag(fields, "echo", true),
        flag(fields, "headers", false),
        flag(fields, "no_responders", false),
        fields.get("protocol") instanceof Number number ? number.intValue() : 0);
  }

  private static boolean flag(Map<String, Object> fields, String name, boolean absent) {
    return fields.get(name) instanceof Boolean value ? value : absent;
  }
}
