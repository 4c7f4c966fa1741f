package io.holdfast.cli.agent;

import io.holdfast.kv.InvalidArgumentException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Identifies a grant in the store, so that an agent that never saw it can release it. An ID cannot
 * do that, because the callers of two agents may choose the same one.
 *
 * @param claim the grant's {@link Claim#id}
 */
record Receipt(Kind kind, int permits, String claim, String name) {

  static Receipt parse(String text) {
    try {
      String[] parts =
          new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8).split(" ", 4);
      if (parts.length < 4) {
        throw new IllegalArgumentException("too short");
      }
      return new Receipt(Kind.valueOf(parts[0]), Integer.parseInt(parts[1]), parts[2], parts[3]);
    } catch (IllegalArgumentException e) {
      throw new InvalidArgumentException(
          "the receipt is invalid: pass that of the grant unchanged", e);
    }
  }

  String text() {
    String plain = kind.name() + " " + permits + " " + claim + " " + name;
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(plain.getBytes(StandardCharsets.UTF_8));
  }
}
