package io.holdfast.net.internal.json;

import java.nio.charset.StandardCharsets;

/** Sanitizes error messages that may quote client input before they are written as JSON. */
public final class WireText {
  private WireText() {}

  /** Replaces unpaired surrogates, which cannot be encoded, with question marks. */
  public static String writable(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }
}
