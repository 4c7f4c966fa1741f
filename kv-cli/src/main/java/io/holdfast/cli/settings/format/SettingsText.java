package io.holdfast.cli.settings.format;

import io.holdfast.kv.InvalidArgumentException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes a settings file as editors and shells save it. */
final class SettingsText {
  /** The size of the largest write that a server can accept. */
  static final int MAX_BYTES = 16 << 20;

  private SettingsText() {}

  /**
   * Decodes UTF-8, or UTF-16 with a byte order mark, and ends every line with a line feed. Like
   * Spring, reads other properties files as Latin-1.
   */
  static String decode(String source, byte[] bytes, SettingsFormat format) {
    int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    Charset charset =
        mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    var decoded = CharBuffer.allocate(bytes.length);
    boolean malformed =
        charset.newDecoder().decode(ByteBuffer.wrap(bytes), decoded, true).isError();
    String read = decoded.flip().toString();
    if (malformed && format == SettingsFormat.PROPERTIES && isLatin1(bytes)) {
      read = new String(bytes, StandardCharsets.ISO_8859_1);
      malformed = false;
    }
    String text = read.replaceFirst("^\uFEFF", "").replaceAll("\r\n?", "\n");
    // UTF-16 without a mark is valid UTF-8, with NUL as every other character.
    boolean wide = bytes.length >= 2 && (bytes[0] == 0 || bytes[1] == 0);
    if (malformed || wide) {
      throw new InvalidArgumentException(
          "%s:%s: the text is not valid %s: save the file as UTF-8"
              .formatted(source, wide ? 1 : lineAt(text, text.length()), charset));
    }
    return text;
  }

  /** Control codes are a sign of another encoding, such as the euro sign of Windows-1252. */
  private static boolean isLatin1(byte[] bytes) {
    for (byte each : bytes) {
      if (each == 0 || (each & 0xE0) == 0x80) {
        return false;
      }
    }
    return true;
  }

  /** Returns the number of the line that contains {@code index}, starting at 1. */
  static int lineAt(String text, int index) {
    return 1 + (int) text.chars().limit(index).filter(c -> c == '\n').count();
  }
}
