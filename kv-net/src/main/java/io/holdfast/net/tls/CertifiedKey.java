package io.holdfast.net.tls;

import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;

/** A certificate chain, leaf first, and its private key. */
record CertifiedKey(List<X509Certificate> chain, PrivateKey key) {
  /**
   * Loads both PEM files.
   *
   * @throws InvalidKeyException if the key does not match the certificate, as can happen during a
   *     renewal; otherwise only the peer would notice
   */
  static CertifiedKey read(Path certificate, Path key)
      throws GeneralSecurityException, IOException {
    var read = new CertifiedKey(Pem.certificates(certificate), Pem.key(key));
    if (!read.keyMatchesCertificate()) {
      throw new InvalidKeyException("the key does not match the certificate");
    }
    return read;
  }

  private boolean keyMatchesCertificate() throws GeneralSecurityException {
    PublicKey certified = chain.get(0).getPublicKey();
    // Netty reads only RSA, DSA and EC keys.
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

  /** Exposes Netty's protected PEM readers. Never instantiated. */
  private abstract static class Pem extends SslContext {
    static List<X509Certificate> certificates(Path file) throws GeneralSecurityException {
      return List.of(toX509Certificates(file.toFile()));
    }

    static PrivateKey key(Path file) throws GeneralSecurityException, IOException {
      return toPrivateKey(file.toFile(), null);
    }
  }
}
