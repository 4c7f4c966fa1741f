package io.holdfast.kv.internal.tls;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/** Encodes the ASN.1 values that wrap a private key, for which the JDK has no public API. */
final class Der {
  static final int INTEGER = 0x02;
  static final int OCTET_STRING = 0x04;
  static final int SEQUENCE = 0x30;

  private Der() {}

  /** Encodes a value of less than 64 KiB. */
  static byte[] value(int tag, byte[]... parts) {
    var content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (content.size() > 0xFF) {
      out.write(0x82);
      out.write(content.size() >> 8);
    } else if (content.size() > 0x7F) {
      out.write(0x81);
    }
    out.write(content.size());
    out.writeBytes(content.toByteArray());
    return out.toByteArray();
  }

  static byte[] sequence(byte[]... parts) {
    return value(SEQUENCE, parts);
  }

  /** Returns the first value in a well-formed sequence. That value must be under 128 bytes. */
  static byte[] first(byte[] sequence) {
    int start = 2 + (sequence[1] < 0 ? sequence[1] & 0x7F : 0);
    return Arrays.copyOfRange(sequence, start, start + 2 + (sequence[start + 1] & 0x7F));
  }
}
