package io.holdfast.net.server.internal.protocol;

import io.holdfast.kv.Bytes;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The part of a control line between the verb and the line terminator. Immutable. */
final class ControlLine {
  private final byte[] line;

  /** Copies the {@code length} bytes at {@code index}. */
  ControlLine(ByteBuf in, int index, int length) {
    line = new byte[length];
    in.getBytes(index, line);
  }

  static boolean isBlank(byte b) {
    return b == ' ' || b == '\t';
  }

  /** Returns the whole text without surrounding whitespace. */
  Bytes rest() {
    int from = 0;
    int to = line.length;
    while (from < to && isBlank(line[from])) {
      from++;
    }
    while (to > from && isBlank(line[to - 1])) {
      to--;
    }
    var rest = new byte[to - from];
    System.arraycopy(line, from, rest, 0, rest.length);
    return Bytes.wrap(rest);
  }

  /**
   * Splits the text at spaces and tabs.
   *
   * @throws ProtocolViolation if the argument count is out of range, or an argument has a control
   *     character or invalid UTF-8
   */
  List<String> arguments(int min, int max) throws ProtocolViolation {
    var arguments = new ArrayList<String>(max);
    int at = 0;
    while (at < line.length) {
      if (isBlank(line[at])) {
        at++;
        continue;
      }
      int from = at;
      while (at < line.length && !isBlank(line[at])) {
        at++;
      }
      if (arguments.size() == max) {
        throw ProtocolViolation.silent();
      }
      arguments.add(text(from, at));
    }
    if (arguments.size() < min) {
      throw ProtocolViolation.silent();
    }
    return arguments;
  }

  private String text(int from, int to) throws ProtocolViolation {
    boolean ascii = true;
    for (int i = from; i < to; i++) {
      byte b = line[i];
      if ((b >= 0 && b < 0x20) || b == 0x7f) {
        throw ProtocolViolation.silent();
      }
      ascii &= b > 0;
    }
    if (ascii) {
      return new String(line, from, to - from, StandardCharsets.US_ASCII);
    }
    try {
      // Decode strictly, so that different malformed subjects cannot map to the same string.
      var decoder = StandardCharsets.UTF_8.newDecoder();
      return decoder.decode(ByteBuffer.wrap(line, from, to - from)).toString();
    } catch (CharacterCodingException e) {
      throw ProtocolViolation.silent();
    }
  }

  /** Parses a decimal size, clamped to {@link Integer#MAX_VALUE}, which exceeds every limit. */
  static int size(String digits) throws ProtocolViolation {
    long value = 0;
    for (int i = 0; i < digits.length(); i++) {
      char c = digits.charAt(i);
      if (c < '0' || c > '9') {
        throw ProtocolViolation.silent();
      }
      value = Math.min(value * 10 + (c - '0'), Integer.MAX_VALUE);
    }
    return (int) value;
  }
}
