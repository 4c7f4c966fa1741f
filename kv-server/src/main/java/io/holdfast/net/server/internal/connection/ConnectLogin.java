package io.holdfast.net.server.internal.connection;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import io.holdfast.net.server.internal.access.Login;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/** Extracts the credentials from a {@code CONNECT} frame. */
final class ConnectLogin {
  private ConnectLogin() {}

  /**
   * Parses the credentials, ignoring fields that are not strings.
   *
   * @throws IOException if {@code json} is not a JSON object
   */
  static Login read(Bytes json, String nonce, InetAddress from, List<String> certificateNames)
      throws IOException {
    Map<String, Object> fields = json.isEmpty() ? Map.of() : JSON.std.mapFrom(json.toArray());
    boolean other =
        !text(fields, "jwt").isEmpty()
            || !text(fields, "account").isEmpty()
            || Boolean.TRUE.equals(fields.get("new_account"));
    return new Login(
        text(fields, "user"),
        text(fields, "pass"),
        text(fields, "auth_token"),
        text(fields, "nkey"),
        text(fields, "sig"),
        other,
        nonce,
        from,
        certificateNames);
  }

  private static String text(Map<String, Object> fields, String name) {
    return fields.get(name) instanceof String value ? value : "";
  }
}
