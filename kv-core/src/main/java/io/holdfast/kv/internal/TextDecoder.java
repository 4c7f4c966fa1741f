package io.holdfast.kv.internal;

import io.holdfast.kv.InvalidArgumentException;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Decodes the text that users supply: UTF-8, or UTF-16 with a byte order mark. Errors never quote
 * the text, which may be a secret.
 */
public final class TextDecoder {
  private static final int MAX_LINE_BYTES = 64 << 10;
  private static final Pattern LINE_END = Pattern.compile("\r\n?|\n");

  private TextDecoder() {}

  /**
   * Returns the text without its byte order mark.
   *
   * @param source names the input in errors
   * @throws InvalidArgumentException if it has malformed bytes or a NUL character
   */
  public static String decode(String source, byte[] bytes) {
    Charset charset = charsetOf(bytes);
    var decoded = CharBuffer.allocate(bytes.length);
    boolean malformed =
        charset.newDecoder().decode(ByteBuffer.wrap(bytes), decoded, true).isError();
    String text = decoded.flip().toString();
    int nul = text.indexOf('\0');
    if (nul >= 0) {
      throw refusal(
          source,
          lineAt(text, nul),
          "has a NUL character, as in a binary file or UTF-16 without a byte order mark");
    }
    if (malformed) {
      throw refusal(source, lineAt(text, text.length()), "is not valid " + charset);
    }
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  /** Decodes the first line, which may be empty, without waiting for the end of the input. */
  public static String firstLine(String source, InputStream input) throws IOException {
    var in = new BufferedInputStream(input);
    in.mark(2);
    Charset charset = charsetOf(in.readNBytes(2));
    in.reset();
    byte[] lineFeed = "\n".getBytes(charset);
    byte[] carriageReturn = "\r".getBytes(charset);
    var line = new ByteArrayOutputStream();
    while (line.size() <= MAX_LINE_BYTES) {
      byte[] unit = in.readNBytes(lineFeed.length);
      if (unit.length == 0
          || Arrays.equals(unit, lineFeed)
          || Arrays.equals(unit, carriageReturn)) {
        return decode(source, line.toByteArray());
      }
      line.writeBytes(unit);
    }
    throw new InvalidArgumentException(
        "cannot read %s: its first line is longer than %s KiB: check that it is the right input"
            .formatted(source, MAX_LINE_BYTES >> 10));
  }

  /** Replaces the line ends of other systems with line feeds. */
  public static String withLineFeeds(String text) {
    return LINE_END.matcher(text).replaceAll("\n");
  }

  /** Returns the number of the line that contains {@code index}, starting at 1. */
  public static int lineAt(String text, int index) {
    return 1 + (int) LINE_END.matcher(text).region(0, index).results().count();
  }

  private static Charset charsetOf(byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    return switch (mark) {
      case 0xFEFF -> StandardCharsets.UTF_16BE;
      case 0xFFFE -> StandardCharsets.UTF_16LE;
      default -> StandardCharsets.UTF_8;
    };
  }

  private static InvalidArgumentException refusal(String source, int line, String cause) {
    return new InvalidArgumentException(
        "cannot read %s:%s: the text %s: save it as UTF-8".formatted(source, line, cause));
  }
}
