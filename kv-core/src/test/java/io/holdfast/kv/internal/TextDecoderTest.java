package io.holdfast.kv.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextDecoderTest {
  /** In UTF-16, one byte of 上 is that of a line feed. */
  private static final String SECRET = "sécret上𝄞";

  private static String refusal(byte[] bytes) {
    return assertThrows(InvalidArgumentException.class, () -> TextDecoder.decode("file", bytes))
        .getMessage();
  }

  private static String firstLine(byte[] bytes) throws IOException {
    return TextDecoder.firstLine("file", new ByteArrayInputStream(bytes));
  }

  @Test
  void shouldReadUtf8WithoutAMark() throws IOException {
    for (String text : List.of("", "a", SECRET)) {
      assertEquals(text, TextDecoder.decode("file", text.getBytes(UTF_8)));
      assertEquals(text, firstLine(text.getBytes(UTF_8)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void shouldReadTextWithAMark(Charset charset) throws IOException {
    for (String rest : List.of("", "\n", "\r\nmore", "\rmore")) {
      byte[] bytes = ("\uFEFF" + SECRET + rest).getBytes(charset);
      assertEquals(SECRET + rest, TextDecoder.decode("file", bytes));
      assertEquals(SECRET, firstLine(bytes));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void shouldNameTheLineOfMalformedBytesWithoutShowingIt(String lineEnd) {
    assertEquals(
        "cannot read file:2: the text is not valid UTF-8: save it as UTF-8",
        refusal(("a" + lineEnd + "sécret").getBytes(ISO_8859_1)));
  }

  @Test
  void shouldRefuseTextThatEndsWithinACharacter() {
    for (Charset charset : List.of(UTF_8, UTF_16LE)) {
      byte[] whole = ("\uFEFF" + SECRET).getBytes(charset);
      byte[] cut = Arrays.copyOf(whole, whole.length - 1);
      assertTrue(refusal(cut).contains("is not valid " + charset));
      assertThrows(InvalidArgumentException.class, () -> firstLine(cut));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "X-UTF-32LE-BOM", "X-UTF-32BE-BOM"})
  void shouldRefuseOtherWideEncodings(Charset charset) {
    byte[] bytes = (SECRET + "\n").getBytes(charset);
    assertEquals(
        "cannot read file:1: the text has a NUL character, as in a binary file or UTF-16 without a"
            + " byte order mark: save it as UTF-8",
        refusal(bytes));
    assertThrows(InvalidArgumentException.class, () -> firstLine(bytes));
  }

  @Test
  @Timeout(30)
  void shouldNotWaitForMoreThanTheFirstLine() throws IOException {
    try (var out = new PipedOutputStream();
        var in = new PipedInputStream(out)) {
      out.write((SECRET + "\n").getBytes(UTF_8));
      assertEquals(SECRET, TextDecoder.firstLine("pipe", in));
    }
  }

  @Test
  void shouldLimitTheFirstLine() throws IOException {
    String longest = "x".repeat(64 << 10);
    assertEquals(longest, firstLine(longest.getBytes(UTF_8)));
    assertThrows(InvalidArgumentException.class, () -> firstLine((longest + "x").getBytes(UTF_8)));
  }
}
