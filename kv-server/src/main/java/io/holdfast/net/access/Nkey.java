package io.holdfast.net.access;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.internal.nkey.NkeyCodec;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.EdECPoint;
import java.security.spec.EdECPublicKeySpec;
import java.security.spec.NamedParameterSpec;
import java.util.Base64;

/**
 * A user's public Ed25519 key in the NATS nkeys format.
 *
 * @param text the encoded key, which starts with {@code U}
 */
public record Nkey(String text) {
  private static final int KEY_BYTES = 32;

  /**
   * Validates the key.
   *
   * @throws InvalidArgumentException if the text is not a public user key
   */
  public Nkey {
    NkeyCodec.decode(text, NkeyCodec.USER, KEY_BYTES);
  }

  /**
   * Verifies a signature.
   *
   * @param nonce the signed text
   * @param signature in standard or URL-safe base64
   * @return whether it was made with this key
   */
  public boolean verify(String nonce, String signature) {
    byte[] signed;
    try {
      signed =
          Base64.getUrlDecoder()
              .decode(signature.replace('+', '-').replace('/', '_').replace("=", ""));
    } catch (IllegalArgumentException e) {
      return false;
    }
    try {
      var check = Signature.getInstance("Ed25519");
      check.initVerify(publicKey());
      check.update(nonce.getBytes(StandardCharsets.US_ASCII));
      return check.verify(signed);
    } catch (GeneralSecurityException e) {
      // The key is not a point on the curve, or the signature has the wrong length.
      return false;
    }
  }

  /**
   * Decodes the key: y in little-endian order, with the sign of x in the top bit (RFC 8032, 5.1.2).
   */
  private PublicKey publicKey() throws GeneralSecurityException {
    byte[] bytes = NkeyCodec.decode(text, NkeyCodec.USER, KEY_BYTES);
    boolean odd = (bytes[KEY_BYTES - 1] & 0x80) != 0;
    bytes[KEY_BYTES - 1] &= 0x7f;
    var bigEndian = new byte[KEY_BYTES];
    for (int i = 0; i < KEY_BYTES; i++) {
      bigEndian[i] = bytes[KEY_BYTES - 1 - i];
    }
    var point = new EdECPoint(odd, new BigInteger(1, bigEndian));
    return KeyFactory.getInstance("Ed25519")
        .generatePublic(new EdECPublicKeySpec(NamedParameterSpec.ED25519, point));
  }
}
