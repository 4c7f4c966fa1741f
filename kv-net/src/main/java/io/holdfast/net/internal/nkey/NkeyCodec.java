package io.holdfast.net.internal.nkey;

import io.holdfast.kv.InvalidArgumentException;
import java.util.Arrays;

/**
 * Encodes and decodes the NATS nkeys format: unpadded base32 of a prefix, the key and a
 * little-endian CRC-16/XMODEM.
 */
public final class NkeyCodec {
  /** The prefix of a public user key, which encodes as "U". */
  public static final int USER = 20 << 3;

  /** The first five bits of a seed, which encode as "S". */
  private static final int SEED = 18 << 3;

  private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

  private NkeyCodec() {}

  /** Decodes a key that must have the given prefix. */
  public static byte[] decode(String text, int prefix, int keyBytes) {
    byte[] raw = checked(text, keyBytes + 3);
    if ((raw[0] & 0xff) != prefix) {
      throw invalid("expected a public user key, which starts with U");
    }
    return Arrays.copyOfRange(raw, 1, raw.length - 2);
  }

  /** Decodes a user seed. */
  static byte[] decodeSeed(String text, int seedBytes) {
    byte[] raw = checked(text, seedBytes + 4);
    // The key type follows the five-bit seed prefix.
    int kind = ((raw[0] & 0x07) << 5) | ((raw[1] & 0xff) >> 3);
    if ((raw[0] & 0xf8) != SEED || kind != USER) {
      throw invalid("expected a user seed, which starts with SU");
    }
    return Arrays.copyOfRange(raw, 2, raw.length - 2);
  }

  /** Encodes a public user key. */
  static String encode(byte[] key) {
    var raw = new byte[key.length + 3];
    raw[0] = (byte) USER;
    System.arraycopy(key, 0, raw, 1, key.length);
    int crc = crc(raw, raw.length - 2);
    raw[raw.length - 2] = (byte) crc;
    raw[raw.length - 1] = (byte) (crc >> 8);
    return base32(raw);
  }

  private static byte[] checked(String text, int length) {
    byte[] raw = fromBase32(text);
    if (text.length() != (length * 8 + 4) / 5) {
      throw invalid("it has " + text.length() + " characters, which is the wrong length");
    }
    int crc = (raw[length - 2] & 0xff) | ((raw[length - 1] & 0xff) << 8);
    if (crc != crc(raw, length - 2)) {
      throw invalid("its checksum is wrong, so a character is missing or mistyped");
    }
    return raw;
  }

  /** The message omits the input, which may be a secret. */
  private static InvalidArgumentException invalid(String description) {
    return new InvalidArgumentException("invalid nkey: " + description);
  }

  private static String base32(byte[] raw) {
    var text = new StringBuilder();
    int bits = 0;
    int held = 0;
    for (byte b : raw) {
      bits = (bits << 8) | (b & 0xff);
      held += 8;
      while (held >= 5) {
        held -= 5;
        text.append(ALPHABET.charAt((bits >> held) & 31));
      }
    }
    if (held > 0) {
      text.append(ALPHABET.charAt((bits << (5 - held)) & 31));
    }
    return text.toString();
  }

  private static byte[] fromBase32(String text) {
    var raw = new byte[text.length() * 5 / 8];
    int bits = 0;
    int held = 0;
    int at = 0;
    for (int i = 0; i < text.length(); i++) {
      int value = ALPHABET.indexOf(text.charAt(i));
      if (value < 0) {
        throw invalid("only the characters A to Z and 2 to 7 are allowed");
      }
      bits = (bits << 5) | value;
      held += 5;
      if (held >= 8) {
        held -= 8;
        raw[at++] = (byte) (bits >> held);
      }
    }
    return raw;
  }

  /** Computes CRC-16/XMODEM: polynomial 0x1021, initial value 0. */
  private static int crc(byte[] bytes, int length) {
    int crc = 0;
    for (int i = 0; i < length; i++) {
      crc ^= (bytes[i] & 0xff) << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) == 0 ? crc << 1 : (crc << 1) ^ 0x1021;
      }
    }
    return crc & 0xffff;
  }
}
