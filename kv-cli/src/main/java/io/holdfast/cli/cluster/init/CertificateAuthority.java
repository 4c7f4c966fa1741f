package io.holdfast.cli.cluster.init;

import static io.holdfast.cli.cluster.init.Der.oid;
import static io.holdfast.cli.cluster.init.Der.sequence;
import static io.holdfast.cli.cluster.init.Der.value;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** A new certificate authority that issues X.509 certificates (RFC 5280) for P-256 keys. */
final class CertificateAuthority {
  /** The longest validity that all common TLS clients accept from a private authority. */
  static final Duration NODE_VALIDITY = Duration.ofDays(825);

  private static final Duration OWN_VALIDITY = Duration.ofDays(3650);
  private static final Duration CLOCK_SKEW = Duration.ofHours(1);
  private static final String NAME = "Holdfast CA";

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
  private final Instant start = Instant.now().minus(CLOCK_SKEW);
  private final KeyPair keys = newKeys();
  private final Issued own;

  CertificateAuthority() throws GeneralSecurityException {
    byte[] signsCertificatesAndLists = {1, 0x06};
    own =
        sign(
            NAME,
            keys,
            OWN_VALIDITY,
            sequence(
                critical(BASIC_CONSTRAINTS, sequence(yes())),
                critical(KEY_USAGE, value(Der.BIT_STRING, signsCertificatesAndLists)),
                extension(SUBJECT_KEY_ID, value(Der.OCTET_STRING, id(keys)))));
  }

  Issued own() {
    return own;
  }

  /** Issues a certificate for a node's client port and both ends of its peer connections. */
  Issued issue(String node, List<String> hosts) throws GeneralSecurityException {
    byte[] signsHandshakes = {7, (byte) 0x80};
    byte[][] names =
        hosts.stream().distinct().map(CertificateAuthority::host).toArray(byte[][]::new);
    return sign(
        node,
        newKeys(),
        NODE_VALIDITY,
        sequence(
            critical(BASIC_CONSTRAINTS, sequence()),
            critical(KEY_USAGE, value(Der.BIT_STRING, signsHandshakes)),
            extension(EXTENDED_KEY_USAGE, sequence(oid(SERVER_AUTH), oid(CLIENT_AUTH))),
            extension(SUBJECT_ALT_NAME, sequence(names)),
            extension(AUTHORITY_KEY_ID, sequence(value(KEY_ID_TAG, id(keys))))));
  }

  private Issued sign(String subject, KeyPair subjectKeys, Duration validity, byte[] extensions)
      throws GeneralSecurityException {
    byte[] algorithm = sequence(oid(ECDSA_WITH_SHA256));
    byte[] body =
        sequence(
            value(VERSION_TAG, value(Der.INTEGER, new byte[] {2})),
            value(Der.INTEGER, new BigInteger(127, random).setBit(126).toByteArray()),
            algorithm,
            new X500Principal("CN=" + NAME).getEncoded(),
            sequence(Der.time(start), Der.time(start.plus(validity))),
            new X500Principal("CN=" + subject).getEncoded(),
            subjectKeys.getPublic().getEncoded(),
            value(EXTENSIONS_TAG, extensions));
    var signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(keys.getPrivate());
    signature.update(body);
    byte[] signed = value(Der.BIT_STRING, new byte[] {0}, signature.sign());
    return new Issued(
        pem("CERTIFICATE", sequence(body, algorithm, signed)),
        pem("PRIVATE KEY", subjectKeys.getPrivate().getEncoded()));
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

  private static byte[] id(KeyPair pair) throws GeneralSecurityException {
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(pair.getPublic().getEncoded());
    return Arrays.copyOf(digest, 20);
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private static String pem(String label, byte[] content) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }
}
