package io.holdfast.cli.settings;

import io.holdfast.kv.InvalidArgumentException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes a settings file as editors and shells save it. */
final class SettingsText {
  private SettingsText() {}

  /** Decodes UTF-8, or UTF-16 with a byte order mark, and ends every line with a line feed. */
  static String decode(String source, byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    Charset charset =
        mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    var decoded = CharBuffer.allocate(bytes.length);
    boolean malformed =
        charset.newDecoder().decode(ByteBuffer.wrap(bytes), decoded, true).isError();
    String text = decoded.flip().toString().replaceFirst("^\uFEFF", "").replaceAll("\r\n?", "\n");
    // UTF-16 without a mark is valid UTF-8, with NUL as every other character.
    boolean wide = bytes.length >= 2 && (bytes[0] == 0 || bytes[1] == 0);
    if (malformed || wide) {
      throw new InvalidArgumentException(
          "%s:%d: the text is not valid %s: save the file as UTF-8"
              .formatted(source, wide ? 1 : lineAt(text, text.length()), charset));
    }
    return text;
  }

  /** Returns the number of the line that contains {@code index}, starting at 1. */
  static int lineAt(String text, int index) {
    return 1 + (int) text.chars().limit(index).filter(c -> c == '\n').count();
  }
}
