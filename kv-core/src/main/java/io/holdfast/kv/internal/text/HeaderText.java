package io.holdfast.kv.internal.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.HexFormat;

/**
 * Stores any text as the value of a header. NATS clients accept only printable ASCII there, and
 * strip blanks at both ends, so other UTF-8 bytes are percent-encoded.
 */
public final class HeaderText {
  /** The header that names the user who wrote an entry. */
  public static final String AUTHOR = "Holdfast-Author";

  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private HeaderText() {}

  /** Returns the header value for {@code text}. */
  public static String encode(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    var value = new StringBuilder(bytes.length);
    for (int i = 0; i < bytes.length; i++) {
      byte next = bytes[i];
      boolean innerBlank = next == ' ' && i > 0 && i < bytes.length - 1;
      if (innerBlank || (next > ' ' && next <= '~' && next != '%')) {
        value.append((char) next);
      } else {
        value.append('%').append(HEX.toHexDigits(next));
      }
    }
    return value.toString();
  }

  /** Reverses {@link #encode}. Also accepts raw UTF-8, and a percent sign without digits. */
  public static String decode(String value) {
    var bytes = new ByteArrayOutputStream(value.length());
    int at = 0;
    while (at < value.length()) {
      if (isEscape(value, at)) {
        bytes.write(HexFormat.fromHexDigits(value, at + 1, at + 3));
        at += 3;
      } else {
        bytes.write(value.charAt(at++));
      }
    }
    return bytes.toString(UTF_8);
  }

  private static boolean isEscape(String value, int at) {
    return value.charAt(at) == '%'
        && at + 2 < value.length()
        && HexFormat.isHexDigit(value.charAt(at + 1))
        && HexFormat.isHexDigit(value.charAt(at + 2));
  }
}
