package io.holdfast.net.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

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
    List<X509Certificate> chain = certificates(certificate);
    var read = new CertifiedKey(chain, privateKey(key));
    if (!read.keyMatchesCertificate()) {
      throw new InvalidKeyException("the key does not match the certificate");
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

  private static List<X509Certificate> certificates(Path file)
      throws GeneralSecurityException, IOException {
    var chain = new ArrayList<X509Certificate>();
    var factory = CertificateFactory.getInstance("X.509");
    for (byte[] block : pemBlocks(file, "CERTIFICATE")) {
      chain.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block)));
    }
    return List.copyOf(chain);
  }

  private static PrivateKey privateKey(Path file) throws GeneralSecurityException, IOException {
    var encoded = new PKCS8EncodedKeySpec(pemBlocks(file, "PRIVATE KEY").get(0));
    var failure = new InvalidKeyException("the key is not an RSA, EC or DSA key in PKCS #8 format");
    for (String algorithm : List.of("RSA", "EC", "DSA")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
      } catch (InvalidKeySpecException e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }

  /** Decodes the blocks with a label. One file may hold both the certificates and the key. */
  private static List<byte[]> pemBlocks(Path file, String label)
      throws GeneralSecurityException, IOException {
    List<byte[]> blocks =
        Pattern.compile("-BEGIN [A-Z0-9 ]*" + label + "-+([^-]+)-+END ")
            .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
            .results()
            .map(block -> Base64.getMimeDecoder().decode(block.group(1)))
            .toList();
    if (blocks.isEmpty()) {
      throw new GeneralSecurityException("no " + label + " block in " + file);
    }
    return blocks;
  }
}
