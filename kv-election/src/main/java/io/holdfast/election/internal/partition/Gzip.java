package io.holdfast.election.internal.partition;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.kv.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Stores lines of ASCII text in compressed form. */
final class Gzip {
  private Gzip() {}

  static Bytes write(CharSequence text) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(text.toString().getBytes(US_ASCII));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Bytes.wrap(bytes.toByteArray());
  }

  /** Returns the lines, or none if the value is not compressed text of at most this length. */
  static List<String> read(Bytes value, int maxBytes) {
    String text = start(value, maxBytes + 1);
    return text.length() <= maxBytes ? text.lines().toList() : List.of();
  }

  /** Returns up to {@code length} characters, or none if the value is not compressed text. */
  static String start(Bytes value, int length) {
    try (var in = new GZIPInputStream(new ByteArrayInputStream(value.toArray()))) {
      return new String(in.readNBytes(length), US_ASCII);
    } catch (IOException foreign) {
      return "";
    }
  }
}
