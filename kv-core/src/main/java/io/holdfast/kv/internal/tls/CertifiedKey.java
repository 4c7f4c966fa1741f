package io.holdfast.kv.internal.tls;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.SecretFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/** A certificate chain, leaf first, and its private key. */
public record CertifiedKey(List<X509Certificate> chain, PrivateKey key) {
  private static final Pattern KEY =
      Pattern.compile("-BEGIN (RSA |EC )?PRIVATE KEY-+([^-]+)-+END ");
  private static final String MISMATCH = "the key does not match the certificate";

  /**
   * Loads both PEM files, which may be the same.
   *
   * @throws InvalidKeyException if the key does not match the certificate, as can happen during a
   *     renewal; otherwise only the peer would notice
   */
  public static CertifiedKey read(Path certificate, Path key)
      throws GeneralSecurityException, IOException {
    List<X509Certificate> chain = CertificateExpiry.certificates(certificate);
    var read = new CertifiedKey(chain, privateKey(key, chain.get(0).getPublicKey()));
    if (!read.keyMatchesCertificate()) {
      throw new InvalidKeyException(MISMATCH);
    }
    return read;
  }

  private boolean keyMatchesCertificate() throws GeneralSecurityException {
    PublicKey certified = chain.get(0).getPublicKey();

    String kind = certified.getAlgorithm();
    var text = new byte[] {1};
    var signature = Signature.getInstance("SHA256with" + (kind.equals("EC") ? "ECDSA" : kind));
    signature.initSign(key);
    signature.update(text);
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    signature.update(text);
    return signature.verify(signed);
  }

  /** Fails like other unusable keys, so that the owner of a binary key is told to use PEM. */
  private static String text(Path file) throws InvalidKeyException, IOException {
    try {
      return SecretFiles.text(file);
    } catch (InvalidArgumentException e) {
      throw new InvalidKeyException(e);
    }
  }

  private static PrivateKey privateKey(Path file, PublicKey certified)
      throws GeneralSecurityException, IOException {
    var block = KEY.matcher(text(file));
    if (!block.find()) {
      throw new InvalidKeyException("no unencrypted PRIVATE KEY block in " + file);
    }
    byte[] key = Base64.getMimeDecoder().decode(block.group(2));
    if (block.group(1) != null) {
      // The JDK reads only PKCS #8, which wraps a PKCS #1 or SEC 1 key with its algorithm.
      byte[] version = Der.value(Der.INTEGER, new byte[] {0});
      byte[] algorithm = Der.first(certified.getEncoded());
      key = Der.sequence(version, algorithm, Der.value(Der.OCTET_STRING, key));
    }
    try {
      return KeyFactory.getInstance(certified.getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(key));
    } catch (InvalidKeySpecException e) {
      var failure = new InvalidKeyException(MISMATCH + ", or is damaged");
      failure.addSuppressed(e);
      throw failure;
    }
  }
}
