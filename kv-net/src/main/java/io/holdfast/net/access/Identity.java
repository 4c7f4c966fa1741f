package io.holdfast.net.access;

/**
 * An authenticated client. {@code toString} omits secrets.
 *
 * @param name the user name, or empty for an anonymous client
 * @param permissions the client's permissions
 * @param proof the credential that was verified; the client may stay connected while the rules
 *     contain an equal one
 * @hidden
 */
public record Identity(String name, Permissions permissions, Proof proof) {
  /** The identity of every client of a server without authentication. */
  public static final Identity ANYONE = new Identity("", Permissions.ALL, new Proof.None());

  @Override
  public String toString() {
    return name.isEmpty() ? "anyone" : "user '" + name + "'";
  }
}
