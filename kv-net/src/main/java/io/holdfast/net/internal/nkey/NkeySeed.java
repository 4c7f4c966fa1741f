package io.holdfast.net.internal.nkey;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.EdECPublicKey;
import java.security.spec.EdECPoint;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;

/**
 * A user's private Ed25519 key, used by a client to authenticate. Immutable. {@code toString} omits
 * the key.
 */
public final class NkeySeed {
  private static final int SEED_BYTES = 32;

  private final KeyPair keys;

  private NkeySeed(KeyPair keys) {
    this.keys = keys;
  }

  /**
   * Parses a seed.
   *
   * @param text the encoded seed, which starts with {@code SU}
   * @return the private key
   * @throws io.holdfast.kv.InvalidArgumentException if the text is not a user seed
   */
  public static NkeySeed of(String text) {
    return new NkeySeed(keys(NkeyCodec.decodeSeed(text, SEED_BYTES)));
  }

  /** {@return the matching public key, encoded} */
  public String publicKey() {
    EdECPoint point = ((EdECPublicKey) keys.getPublic()).getPoint();
    var little = new byte[SEED_BYTES];
    byte[] big = point.getY().toByteArray();
    for (int i = 0; i < Math.min(big.length, SEED_BYTES); i++) {
      little[i] = big[big.length - 1 - i];
    }
    if (point.isXOdd()) {
      little[SEED_BYTES - 1] |= (byte) 0x80;
    }
    return NkeyCodec.encode(little);
  }

  /**
   * Signs data with this key.
   *
   * @param content the data to sign
   * @return the Ed25519 signature
   */
  public byte[] sign(byte[] content) {
    try {
      var signing = Signature.getInstance("Ed25519");
      signing.initSign(keys.getPrivate());
      signing.update(content);
      return signing.sign();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM cannot sign with Ed25519", e);
    }
  }

  /** Derives the key pair by giving the seed to the JDK's generator as its 32 random bytes. */
  private static KeyPair keys(byte[] seed) {
    try {
      var generator = KeyPairGenerator.getInstance("Ed25519");
      generator.initialize(NamedParameterSpec.ED25519, new FixedRandom(seed));
      KeyPair keys = generator.generateKeyPair();
      requireSame(keys, seed);
      return keys;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM cannot use Ed25519 keys", e);
    }
  }

  /** Guards against a JDK whose generator uses the random bytes differently. */
  private static void requireSame(KeyPair keys, byte[] seed) throws GeneralSecurityException {
    byte[] used = ((EdECPrivateKey) keys.getPrivate()).getBytes().orElse(new byte[0]);
    if (!Arrays.equals(used, seed)) {
      throw new InvalidKeyException("the generated key does not match the seed");
    }
  }

  @Override
  public String toString() {
    return "NkeySeed[not shown]";
  }

  private static final class FixedRandom extends SecureRandom {
    private static final long serialVersionUID = 1;
    private final byte[] seed;

    FixedRandom(byte[] seed) {
      this.seed = seed.clone();
    }

    @Override
    public void nextBytes(byte[] bytes) {
      if (bytes.length != seed.length) {
        throw new IllegalStateException(
            "the key generator requested " + bytes.length + " bytes, expected " + seed.length);
      }
      System.arraycopy(seed, 0, bytes, 0, seed.length);
      Arrays.fill(seed, (byte) 0);
    }
  }
}
