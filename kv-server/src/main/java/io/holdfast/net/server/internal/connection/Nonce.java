package io.holdfast.net.server.internal.connection;

import java.security.SecureRandom;
import java.util.Base64;

/** Generates the per-connection challenge for nkey authentication. */
final class Nonce {
  private static final int BYTES = 11;
  private static final SecureRandom RANDOM = new SecureRandom();

  private Nonce() {}

  static String next() {
    var random = new byte[BYTES];
    RANDOM.nextBytes(random);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }
}
