package io.holdfast.cli.support;

import java.util.Optional;

/** Finds the usual mistakes in a pasted password or token. */
public final class SecretText {
  private SecretText() {}

  /** Describes what a secret probably has by mistake, without showing it. */
  public static Optional<String> doubt(String secret) {
    if (secret.matches("(?s)[\\s\\p{Z}\\p{Cf}].*|.*[\\s\\p{Z}\\p{Cf}]")) {
      return Optional.of("begins or ends with a space or an invisible character");
    }
    return secret.matches("[\"'\\p{Pi}\\p{Pf}„‚].*[\"'\\p{Pi}\\p{Pf}]")
        ? Optional.of("is in quotation marks, which count as part of it")
        : Optional.empty();
  }
}
