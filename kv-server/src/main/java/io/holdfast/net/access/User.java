package io.holdfast.net.access;

/**
 * A user that may connect to a server.
 *
 * @param name the unique user name; for an nkey user, the public key
 * @param proof the credential that the user must present
 * @param permissions the user's permissions
 */
public record User(String name, Proof proof, Permissions permissions) {
  /**
   * Creates a user that authenticates with a password.
   *
   * @param name the user name
   * @param password the password, in plain text or as a bcrypt hash
   * @param permissions the user's permissions
   * @return the user
   * @throws io.holdfast.kv.InvalidArgumentException if the password is empty or a malformed hash
   */
  public static User withPassword(String name, String password, Permissions permissions) {
    return new User(name, new Proof.Password(Secret.of(password)), permissions);
  }

  /**
   * Creates a user that authenticates with an nkey.
   *
   * @param publicKey the public key, which starts with {@code U}
   * @param permissions the user's permissions
   * @return the user
   * @throws io.holdfast.kv.InvalidArgumentException if the key is malformed
   */
  public static User withNkey(String publicKey, Permissions permissions) {
    return new User(publicKey, new Proof.Key(new Nkey(publicKey)), permissions);
  }
}
