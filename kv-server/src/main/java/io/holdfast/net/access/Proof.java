package io.holdfast.net.access;

/**
 * The credential that authenticates a user. Immutable and compared by value. {@code toString} omits
 * secrets.
 */
public sealed interface Proof {
  /** No credential. */
  record None() implements Proof {}

  /**
   * A password or token.
   *
   * @param secret the expected value
   */
  record Password(Secret secret) implements Proof {}

  /**
   * A signature made with an nkey.
   *
   * @param key the public key that verifies it
   */
  record Key(Nkey key) implements Proof {}

  /** A TLS client certificate that contains the user's name. */
  record Certificate() implements Proof {}
}
