package io.holdfast.cli.cluster.init;

import static io.holdfast.kv.internal.Der.oid;
import static io.holdfast.kv.internal.Der.sequence;
import static io.holdfast.kv.internal.Der.value;

import io.holdfast.kv.internal.Der;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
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
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** A certificate authority that issues X.509 certificates (RFC 5280) for P-256 keys. */
final class CertificateAuthority {
  /** The longest validity that all common TLS clients accept from a private authority. */
  static final Duration NODE_VALIDITY = Duration.ofDays(825);

  private static final Duration OWN_VALIDITY = Duration.ofDays(3650);
  private static final Duration CLOCK_SKEW = Duration.ofHours(1);
  private static final String ALGORITHM = "SHA256withECDSA";

  private static final String ECDSA_WITH_SHA256 = "2a8648ce3d040302";
  private static final String SUBJECT_KEY_ID = "551d0e";
  private static final String KEY_USAGE = "551d0f";
  private static final String SUBJECT_ALT_NAME = "551d11";
  private static final String BASIC_CONSTRAINTS = "551d13";
  private static final String AUTHORITY_KEY_ID = "551d23";
  private static final String EXTENDED_KEY_USAGE = "551d25";
  private static final String SERVER_AUTH = "2b06010505070301";
  private static final String CLIENT_AUTH = "2b06010505070302";

  private static final int VERSION_TAG = 0xA0;
  private static final int EXTENSIONS_TAG = 0xA3;
  private static final int KEY_ID_TAG = 0x80;
  private static final int DNS_NAME_TAG = 0x82;
  private static final int IP_ADDRESS_TAG = 0x87;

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
    byte[] keyId = value(Der.OCTET_STRING, value(Der.OCTET_STRING, id(keys.getPublic())));
    if (!Arrays.equals(keyId, certificate.getExtensionValue("2.5.29.14"))) {
      throw new CertificateException("another tool created the CA");
    }
    var check = Signature.getInstance(ALGORITHM);
    check.initVerify(keys.getPublic());
    check.update(keyId);
    if (!check.verify(authority.signature(keyId))) {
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
    byte[] signsCertificatesAndLists = {1, 0x06};
    return new Issued(
        sign(
            name,
            keys.getPublic(),
            OWN_VALIDITY,
            sequence(
                critical(BASIC_CONSTRAINTS, sequence(yes())),
                critical(KEY_USAGE, value(Der.BIT_STRING, signsCertificatesAndLists)),
                extension(SUBJECT_KEY_ID, value(Der.OCTET_STRING, id(keys.getPublic()))))),
        pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
  }

  /** Issues a certificate for a node's client port and both ends of its peer connections. */
  Issued issue(String node, List<String> hosts) throws GeneralSecurityException {
    byte[][] names =
        hosts.stream().distinct().map(CertificateAuthority::host).toArray(byte[][]::new);
    return issue(new X500Principal("CN=" + node), value(Der.OCTET_STRING, sequence(names)));
  }

  private Issued issue(X500Principal subject, byte[] wrappedNames) throws GeneralSecurityException {
    KeyPair own = newKeys();
    return new Issued(
        signNode(subject, own.getPublic(), wrappedNames),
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

  private static byte[] names(X509Certificate node) throws CertificateException {
    byte[] names = node.getExtensionValue("2.5.29.17");
    if (names == null) {
      throw new CertificateException("the certificate has no alternative names");
    }
    return names;
  }

  private String signNode(X500Principal subject, PublicKey key, byte[] wrappedNames)
      throws GeneralSecurityException {
    byte[] signsHandshakes = {7, (byte) 0x80};
    return sign(
        subject,
        key,
        NODE_VALIDITY,
        sequence(
            critical(BASIC_CONSTRAINTS, sequence()),
            critical(KEY_USAGE, value(Der.BIT_STRING, signsHandshakes)),
            extension(EXTENDED_KEY_USAGE, sequence(oid(SERVER_AUTH), oid(CLIENT_AUTH))),
            sequence(oid(SUBJECT_ALT_NAME), wrappedNames),
            extension(AUTHORITY_KEY_ID, sequence(value(KEY_ID_TAG, id(keys.getPublic()))))));
  }

  private String sign(X500Principal subject, PublicKey key, Duration validity, byte[] extensions)
      throws GeneralSecurityException {
    byte[] algorithm = sequence(oid(ECDSA_WITH_SHA256));
    byte[] body =
        sequence(
            value(VERSION_TAG, value(Der.INTEGER, new byte[] {2})),
            value(Der.INTEGER, new BigInteger(127, random).setBit(126).toByteArray()),
            algorithm,
            name.getEncoded(),
            sequence(Der.time(start), Der.time(start.plus(validity))),
            subject.getEncoded(),
            key.getEncoded(),
            value(EXTENSIONS_TAG, extensions));
    byte[] signed = value(Der.BIT_STRING, new byte[] {0}, signature(body));
    return pem("CERTIFICATE", sequence(body, algorithm, signed));
  }

  private byte[] signature(byte[] body) throws GeneralSecurityException {
    var signature = Signature.getInstance(ALGORITHM);
    signature.initSign(keys.getPrivate());
    signature.update(body);
    return signature.sign();
  }

  private static byte[] host(String host) {
    byte[] address = NodeAddress.literal(host);
    return address == null
        ? value(DNS_NAME_TAG, host.getBytes(StandardCharsets.US_ASCII))
        : value(IP_ADDRESS_TAG, address);
  }

  private static byte[] extension(String id, byte[] content) {
    return sequence(oid(id), value(Der.OCTET_STRING, content));
  }

  private static byte[] critical(String id, byte[] content) {
    return sequence(oid(id), yes(), value(Der.OCTET_STRING, content));
  }

  private static byte[] yes() {
    return value(Der.BOOLEAN, new byte[] {(byte) 0xFF});
  }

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
