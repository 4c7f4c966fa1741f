package io.holdfast.net.server.internal.access;

import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.Proof;
import io.holdfast.net.access.User;

/**
 * An authenticated client. {@code toString} omits secrets.
 *
 * @param name the user name, or empty for an anonymous client
 * @param permissions the client's permissions
 * @param proof the credential that was verified; the client may stay connected while the rules
 *     contain an equal one
 */
public record Identity(String name, Permissions permissions, Proof proof) {
  /** The identity of every client of a server without authentication. */
  public static final Identity ANYONE = new Identity("", Permissions.ALL, new Proof.None());

  static Identity of(User user) {
    return new Identity(user.name(), user.permissions(), user.proof());
  }

  /** Returns whether the client logged in with its user's previous password. */
  public boolean isPreviousIn(AccessRules rules) {
    User before = rules.previousUser(name);
    return before != null && of(before).equals(this);
  }

  /** Returns whether the client would still be accepted, with the same permissions. */
  boolean isAcceptedBy(AccessRules rules) {
    if (!rules.requireLogin()) {
      return equals(ANYONE);
    }
    User now = rules.tokenUser() == null ? rules.user(name) : rules.tokenUser();
    if (now == null || !now.permissions().equals(permissions)) {
      return false;
    }
    return proof instanceof Proof.Certificate
        ? rules.mapsCertificates() && now.name().equals(name)
        : !rules.mapsCertificates() && (of(now).equals(this) || isPreviousIn(rules));
  }

  @Override
  public String toString() {
    return name.isEmpty() ? "anyone" : "user '" + name + "'";
  }
}
