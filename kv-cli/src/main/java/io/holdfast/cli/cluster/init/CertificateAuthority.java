package io.holdfast.cli.cluster.init;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A certificate authority that issues X.509 certificates (RFC 5280) for P-256 keys. */
final class CertificateAuthority {
  /** The longest validity that all common TLS clients accept from a private authority. */
  static final Duration NODE_VALIDITY = Duration.ofDays(825);

  private static final Duration OWN_VALIDITY = Duration.ofDays(3650);
  private static final Duration CLOCK_SKEW = Duration.ofHours(1);
  private static final String ALGORITHM = "SHA256withECDSA";

  /** A certificate and its PKCS #8 key, in PEM format. */
  record Issued(String certificate, String key) {}

  private final SecureRandom random = new SecureRandom();
  private final Instant start;
  private final X500Principal name;
  private final KeyPair keys;

  /** Creates an authority with a new key, whose certificates are issued as of {@code now}. */
  CertificateAuthority(Instant now) throws GeneralSecurityException {
    this(newKeys(), now);
  }

  /** The name is unique, because some clients choose among trusted CAs by name alone. */
  private CertificateAuthority(KeyPair keys, Instant now) throws GeneralSecurityException {
    this(
        new X500Principal("CN=Holdfast CA " + HexFormat.of().formatHex(id(keys.getPublic()), 0, 4)),
        keys,
        now);
  }

  private CertificateAuthority(X500Principal name, KeyPair keys, Instant now) {
    this.name = name;
    this.keys = keys;
    this.start = now.minus(CLOCK_SKEW);
  }

  /**
   * Resumes an authority that this class created.
   *
   * @throws GeneralSecurityException if it is another's, or {@code key} is not its key
   */
  static CertificateAuthority load(X509Certificate certificate, String key, Instant now)
      throws GeneralSecurityException {
    var encoded =
        new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(key.replaceAll("-----.*-----", "")));
    var keys =
        new KeyPair(
            certificate.getPublicKey(), KeyFactory.getInstance("EC").generatePrivate(encoded));
    var authority = new CertificateAuthority(certificate.getSubjectX500Principal(), keys, now);
    if (!new SubjectKeyIdentifier(id(keys.getPublic()))
        .equals(SubjectKeyIdentifier.fromExtensions(extensions(certificate)))) {
      throw new CertificateException("another tool created the CA");
    }
    var check = Signature.getInstance(ALGORITHM);
    check.initSign(keys.getPrivate());
    byte[] signature = check.sign();
    check.initVerify(keys.getPublic());
    if (!check.verify(signature)) {
      throw new InvalidKeyException("the key does not match the certificate");
    }
    return authority;
  }

  /** Returns when the node certificates that are issued now will expire. */
  Instant nodeEnd() {
    return start.plus(NODE_VALIDITY).truncatedTo(ChronoUnit.SECONDS);
  }

  /** Returns whether {@code certificate} is one of this authority's own. */
  boolean owns(X509Certificate certificate) {
    return certificate.getPublicKey().equals(keys.getPublic());
  }

  /** Issues the authority's own certificate. Those with the same key are interchangeable. */
  Issued own() throws GeneralSecurityException {
    try {
      var certificate =
          draft(name, keys.getPublic(), OWN_VALIDITY)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
              .addExtension(
                  Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
              .addExtension(
                  Extension.subjectKeyIdentifier,
                  false,
                  new SubjectKeyIdentifier(id(keys.getPublic())));
      return new Issued(sign(certificate), pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
    } catch (IOException | OperatorCreationException e) {
      throw new CertificateException("cannot issue the certificate of " + name, e);
    }
  }

  /** Issues a certificate for a node's client port and both ends of its peer connections. */
  Issued issue(String node, List<String> hosts) throws GeneralSecurityException {
    GeneralName[] names =
        hosts.stream().distinct().map(CertificateAuthority::host).toArray(GeneralName[]::new);
    return issue(new X500Principal("CN=" + node), new GeneralNames(names));
  }

  private Issued issue(X500Principal subject, GeneralNames names) throws GeneralSecurityException {
    KeyPair own = newKeys();
    return new Issued(
        signNode(subject, own.getPublic(), names),
        pem("PRIVATE KEY", own.getPrivate().getEncoded()));
  }

  /** Issues a node's certificate again, with the same key and names. */
  String renew(X509Certificate node) throws GeneralSecurityException {
    return signNode(node.getSubjectX500Principal(), node.getPublicKey(), names(node));
  }

  /** Issues a certificate with a node's names and a new key. */
  Issued replace(X509Certificate node) throws GeneralSecurityException {
    return issue(node.getSubjectX500Principal(), names(node));
  }

  private static GeneralNames names(X509Certificate node) throws CertificateException {
    var names = GeneralNames.fromExtensions(extensions(node), Extension.subjectAlternativeName);
    if (names == null) {
      throw new CertificateException("the certificate has no alternative names");
    }
    return names;
  }

  private static @Nullable Extensions extensions(X509Certificate certificate)
      throws CertificateException {
    return new JcaX509CertificateHolder(certificate).getExtensions();
  }

  private String signNode(X500Principal subject, PublicKey key, GeneralNames names)
      throws GeneralSecurityException {
    KeyPurposeId[] bothEnds = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    try {
      return sign(
          draft(subject, key, NODE_VALIDITY)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(bothEnds))
              .addExtension(Extension.subjectAlternativeName, false, names)
              .addExtension(
                  Extension.authorityKeyIdentifier,
                  false,
                  new AuthorityKeyIdentifier(id(keys.getPublic()))));
    } catch (IOException | OperatorCreationException e) {
      throw new CertificateException("cannot issue the certificate of " + subject, e);
    }
  }

  private X509v3CertificateBuilder draft(X500Principal subject, PublicKey key, Duration validity) {
    BigInteger serial = new BigInteger(127, random).setBit(126);
    return new JcaX509v3CertificateBuilder(
        name, serial, Date.from(start), Date.from(start.plus(validity)), subject, key);
  }

  private String sign(X509v3CertificateBuilder draft)
      throws IOException, OperatorCreationException {
    var signer = new JcaContentSignerBuilder(ALGORITHM).build(keys.getPrivate());
    return pem("CERTIFICATE", draft.build(signer).getEncoded());
  }

  private static GeneralName host(String host) {
    byte[] address = NodeAddress.literal(host);
    return address == null
        ? new GeneralName(GeneralName.dNSName, host)
        : new GeneralName(GeneralName.iPAddress, new DEROctetString(address));
  }

  /** Existing authorities have this ID, by which {@link #load} tells them from other tools'. */
  private static byte[] id(PublicKey key) throws GeneralSecurityException {
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
    return Arrays.copyOf(digest, 20);
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  /** Encodes certificates in PEM format. */
  static String pem(List<X509Certificate> certificates) throws CertificateException {
    var text = new StringBuilder();
    for (X509Certificate each : certificates) {
      text.append(pem("CERTIFICATE", each.getEncoded()));
    }
    return text.toString();
  }

  private static String pem(String label, byte[] content) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }
}
