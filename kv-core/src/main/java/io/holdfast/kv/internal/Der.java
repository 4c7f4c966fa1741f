package io.holdfast.kv.internal;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;

/** Encodes the ASN.1 values of certificates and keys, for which the JDK has no public API. */
public final class Der {
  public static final int BOOLEAN = 0x01;
  public static final int INTEGER = 0x02;
  public static final int BIT_STRING = 0x03;
  public static final int OCTET_STRING = 0x04;

  private static final int OBJECT_IDENTIFIER = 0x06;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  static final int SEQUENCE = 0x30;

  private Der() {}

  /** Encodes a value of less than 64 KiB. */
  public static byte[] value(int tag, byte[]... parts) {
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

  public static byte[] sequence(byte[]... parts) {
    return value(SEQUENCE, parts);
  }

  /** Returns the first value in a well-formed sequence. That value must be under 128 bytes. */
  static byte[] first(byte[] sequence) {
    int start = 2 + (sequence[1] < 0 ? sequence[1] & 0x7F : 0);
    return Arrays.copyOfRange(sequence, start, start + 2 + (sequence[start + 1] & 0x7F));
  }

  /** Encodes an object identifier whose content is given in hexadecimal. */
  public static byte[] oid(String hex) {
    return value(OBJECT_IDENTIFIER, HexFormat.of().parseHex(hex));
  }

  /** RFC 5280 requires two-digit years before 2050. */
  public static byte[] time(Instant instant) {
    var utc = instant.atOffset(ZoneOffset.UTC);
    boolean early = utc.getYear() < 2050;
    String pattern = (early ? "uu" : "uuuu") + "MMddHHmmss'Z'";
    String text = DateTimeFormatter.ofPattern(pattern, Locale.ROOT).format(utc);
    return value(early ? UTC_TIME : GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
  }
}
