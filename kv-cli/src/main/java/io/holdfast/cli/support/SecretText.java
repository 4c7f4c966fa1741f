package io.holdfast.cli.support;

import io.holdfast.kv.InvalidArgumentException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Decodes passwords, tokens and users files as editors and shells save them. */
public final class SecretText {
  private static final int MAX_LINE = 1 << 16;

  private SecretText() {}

  /** Decodes UTF-8 or UTF-16 without its byte order mark. Reading fails on malformed input. */
  public static BufferedReader reader(InputStream source) throws IOException {
    var in = new PushbackInputStream(source, 2);
    byte[] start = in.readNBytes(2);
    in.unread(start);
    int first = start.length < 2 ? -1 : start[0] & 0xFF;
    int second = start.length < 2 ? -1 : start[1];
    Charset charset = StandardCharsets.UTF_8;
    if (first == 0xFE || first == 0) {
      charset = StandardCharsets.UTF_16BE;
    } else if (first == 0xFF || second == 0) {
      charset = StandardCharsets.UTF_16LE;
    }
    var text = new BufferedReader(new InputStreamReader(in, charset.newDecoder()));
    text.mark(1);
    if (text.read() != '\uFEFF') {
      text.reset();
    }
    return text;
  }

  /** Reads the first line, without waiting for the end of the input. It may be empty. */
  public static String firstLine(InputStream source, Object name) throws IOException {
    var line = new StringBuilder();
    try {
      BufferedReader text = reader(source);
      for (int next = text.read(); next >= 0 && next != '\n' && next != '\r'; next = text.read()) {
        if (next == 0 || line.length() == MAX_LINE) {
          throw new CharacterCodingException();
        }
        line.append((char) next);
      }
    } catch (CharacterCodingException e) {
      throw new InvalidArgumentException(
          name + " does not begin with a line of UTF-8 or UTF-16 text: save it as UTF-8", e);
    }
    return line.toString();
  }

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
