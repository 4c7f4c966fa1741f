package io.holdfast.kv.internal.tls;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.SecretFiles;
import io.holdfast.kv.internal.TextDecoder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The validity of a certificate that a node depends on.
 *
 * @param authority whether it is a CA's certificate, rather than the node's own
 */
public record CertificateExpiry(Path file, boolean authority, Instant start, Instant end) {
  /** How long before the end the warnings begin, at most. */
  public static final Duration NOTICE = Duration.ofDays(30);

  /** What to do about a certificate that expires. */
  public static final String REMEDY =
      "renew it with 'holdfast cluster renew', or at the CA that issued it";

  private static final Pattern BLOCK =
      Pattern.compile("-BEGIN [A-Z0-9 ]*CERTIFICATE-+([^-]+)-+END ");

  /**
   * Reads a certificate chain, leaf first, and the CA that matters in a file of several: the one
   * that lasts longest among those that signed the chain, or else among all.
   *
   * @throws InvalidArgumentException if a file is unreadable or has no certificate
   */
  public static List<CertificateExpiry> read(Path certificate, @Nullable Path authorities) {
    var found = new ArrayList<CertificateExpiry>();
    List<X509Certificate> chain = certificates(certificate);
    chain.forEach(each -> found.add(of(certificate, !found.isEmpty(), each)));
    if (authorities != null) {
      certificates(authorities).stream()
          .max(
              Comparator.comparing(
                      (X509Certificate ca) -> chain.stream().anyMatch(each -> signed(ca, each)))
                  .thenComparing(X509Certificate::getNotAfter))
          .ifPresent(ca -> found.add(of(authorities, true, ca)));
    }
    return List.copyOf(found);
  }

  /**
   * Reads the certificates of a DER file, or of a PEM file, which may also hold a key.
   *
   * @throws InvalidArgumentException if it is unreadable or has no certificate
   */
  public static List<X509Certificate> certificates(Path file) {
    PemFiles.require("certificate", file);
    try {
      var factory = CertificateFactory.getInstance("X.509");
      var found = new ArrayList<X509Certificate>();
      byte[] content = SecretFiles.bytes(file);
      // A long DER sequence begins with two bytes that no text begins with.
      if (content.length > 1 && content[0] == Der.SEQUENCE && (content[1] & 0xC0) == 0x80) {
        factory
            .generateCertificates(new ByteArrayInputStream(content))
            .forEach(each -> found.add((X509Certificate) each));
      } else {
        var blocks = BLOCK.matcher(TextDecoder.decode(file.toString(), content));
        while (blocks.find()) {
          var in = new ByteArrayInputStream(Base64.getMimeDecoder().decode(blocks.group(1)));
          found.add((X509Certificate) factory.generateCertificate(in));
        }
      }
      if (found.isEmpty()) {
        throw new CertificateException("no CERTIFICATE block in " + file);
      }
      return found;
    } catch (CertificateException
        | IOException
        | IllegalArgumentException
        | InvalidArgumentException e) {
      throw PemFiles.unusable(e, file);
    }
  }

  /** Returns whether {@code authority} issued {@code certificate}. */
  public static boolean signed(X509Certificate authority, X509Certificate certificate) {
    if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException anotherKey) {
      return false;
    }
  }

  private static CertificateExpiry of(Path file, boolean authority, X509Certificate certificate) {
    return new CertificateExpiry(
        file,
        authority,
        certificate.getNotBefore().toInstant(),
        certificate.getNotAfter().toInstant());
  }

  public boolean isExpired(Instant now) {
    return now.isAfter(end);
  }

  /** Returns whether less than {@link #NOTICE} and less than a fifth of the lifetime remain. */
  public boolean isDue(Instant now) {
    return isExpired(now.plus(NOTICE))
        && isExpired(now.plus(Duration.between(start, end).dividedBy(5)));
  }

  /**
   * Checks the dates.
   *
   * @throws InvalidArgumentException if the certificate has expired or is not valid yet
   */
  public void requireValid(Instant now) {
    if (isExpired(now)) {
      throw new InvalidArgumentException(advice(now));
    }
    if (now.isBefore(start)) {
      throw new InvalidArgumentException(
          "%s is not valid before %s: check the clocks of this machine and of the CA"
              .formatted(subject(), start));
    }
  }

  /** Says when the certificate expires, and how to renew it. */
  public String advice(Instant now) {
    return advice(now, REMEDY);
  }

  /** Says when the certificate expires, followed by {@code remedy}. */
  public String advice(Instant now, String remedy) {
    return "%s %s at %s: %s"
        .formatted(subject(), isExpired(now) ? "expired" : "expires", end, remedy);
  }

  private String subject() {
    return (authority ? "the CA certificate in " : "the certificate in ") + file;
  }
}
