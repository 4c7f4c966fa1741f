package io.holdfast.console.internal;

import io.holdfast.config.internal.binding.SecretKeys;
import io.holdfast.kv.Bytes;
import io.holdfast.net.internal.json.JsonBody;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Describes a value for display. Secrets are masked here, so they never reach the browser. */
final class ValuePreview {
  /** The number of bytes shown in a list. */
  static final int SHORT = 120;

  /** The number of bytes shown on a key's own page. */
  static final int LONG = 16 * 1024;

  private static final int HEX_BYTES = 32;

  private static final Pattern NOT_TEXT = Pattern.compile("[\\p{Cc}&&[^\\t\\r\\n]]|\\uFFFD(?!\\z)");

  private ValuePreview() {}

  /** Writes the field {@code value} with at most {@code limit} bytes of content. */
  static void write(JsonBody body, String key, Bytes value, int limit) {
    byte[] bytes = value.toArray();
    // Inspect more than is shown, because the cut may separate a password from its '@'.
    String inspected = prefix(bytes, 2 * LONG);
    body.object(
        "value",
        out -> {
          if (bytes.length > 0
              && (SecretKeys.isSecret(key) || SecretKeys.containsSecret(inspected))) {
            out.text("type", "secret");
          } else if (NOT_TEXT.matcher(inspected).find()
              || (bytes.length <= 2 * LONG && !Bytes.utf8(inspected).equals(value))) {
            out.text("type", "binary")
                .number("bytes", bytes.length)
                .text(
                    "text",
                    HexFormat.ofDelimiter(" ")
                        .formatHex(bytes, 0, Math.min(HEX_BYTES, bytes.length)));
          } else {
            out.text("type", "text")
                .number("bytes", bytes.length)
                .flag("truncated", bytes.length > limit)
                .text("text", prefix(bytes, limit));
          }
        });
  }

  private static String prefix(byte[] bytes, int limit) {
    int end = Math.min(limit, bytes.length);
    // A continuation byte would belong to the last character.
    while (end < bytes.length && end > limit - 3 && (bytes[end] & 0xC0) == 0x80) {
      end--;
    }
    return new String(bytes, 0, end, StandardCharsets.UTF_8);
  }
}
