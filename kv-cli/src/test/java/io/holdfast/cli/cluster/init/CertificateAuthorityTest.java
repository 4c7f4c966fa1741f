package io.holdfast.cli.cluster.init;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that an authority of release 0.12.0, which encoded certificates itself, keeps working. */
class CertificateAuthorityTest {
  // Written by that release's 'holdfast cluster init 127.0.0.1', for this test only.
  private static final String OLD_CA =
      """
      -----BEGIN CERTIFICATE-----
      MIIBfzCCASSgAwIBAgIQay0UhFTrliHLJ1+ug3/xCTAKBggqhkjOPQQDAjAfMR0w
      GwYDVQQDExRIb2xkZmFzdCBDQSAwODYxMTEwODAeFw0yNzAxMDgxNzEzMjhaFw0z
      NzAxMDUxNzEzMjhaMB8xHTAbBgNVBAMTFEhvbGRmYXN0IENBIDA4NjExMTA4MFkw
      EwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEeItqK+9gZgOKua3XgxHxutFwlfNcQPXh
      q7ijBS5J1uQJyhVKI10gQzr6unWACQgTQ79o23vMS7MbCbE0C8tkS6NCMEAwDwYD
      VR0TAQH/BAUwAwEB/zAOBgNVHQ8BAf8EBAMCAQYwHQYDVR0OBBYEFAhhEQgOKwCn
      L7NksZmPer2EaoL7MAoGCCqGSM49BAMCA0kAMEYCIQCmDmE9mSwW0GfGVo5Ciy/e
      XktljyjpZ1C8/1KrcOXlZgIhAJzMoDjKT9q6IN0R8I21chz4sDlwHwPQAheCMhFb
      n61y
      -----END CERTIFICATE-----
      """;
  private static final String OLD_KEY =
      """
      -----BEGIN PRIVATE KEY-----
      MEECAQAwEwYHKoZIzj0CAQYIKoZIzj0DAQcEJzAlAgEBBCAd71LlJoc1rpbOGa++
      WQiVVd/BAtEDxeFh/wYbtuzZwQ==
      -----END PRIVATE KEY-----
      """;
  private static final String OLD_NODE =
      """
      -----BEGIN CERTIFICATE-----
      MIIBnjCCAUWgAwIBAgIQQThol1amklIUboZc5AbkJzAKBggqhkjOPQQDAjAfMR0w
      GwYDVQQDExRIb2xkZmFzdCBDQSAwODYxMTEwODAeFw0yNzAxMDgxNzEzMjhaFw0y
      OTA0MTIxNzEzMjhaMA0xCzAJBgNVBAMTAm4xMFkwEwYHKoZIzj0CAQYIKoZIzj0D
      AQcDQgAEPpOs7SPQaNHJLgEEKu/RmWfti/BrU0uzR2jLmZ4+yDxQrevXPzu3WtkI
      bHeofCLD/OOgIG7J8U78YIJmVNyy+6N1MHMwDAYDVR0TAQH/BAIwADAOBgNVHQ8B
      Af8EBAMCB4AwHQYDVR0lBBYwFAYIKwYBBQUHAwEGCCsGAQUFBwMCMBMGA1UdEQQM
      MAqCAm4xhwR/AAABMB8GA1UdIwQYMBaAFAhhEQgOKwCnL7NksZmPer2EaoL7MAoG
      CCqGSM49BAMCA0cAMEQCIAjtPTPl1Td2vyQMlSHkAtRsyBXU+mC/UviABV55d18Y
      AiA+cz2GXScspMYfx6iexegDJyNAJHJK1UiNO4inMz/zQQ==
      -----END CERTIFICATE-----
      """;

  private final X509Certificate oldCa = parse(OLD_CA);
  private final X509Certificate oldNode = parse(OLD_NODE);
  private final Instant now = oldCa.getNotBefore().toInstant().plus(Duration.ofDays(100));
  private final CertificateAuthority authority = CertificateAuthority.load(oldCa, OLD_KEY, now);

  CertificateAuthorityTest() throws GeneralSecurityException {}

  @Test
  void shouldIssueCertificatesThatOldNodesAccept() throws GeneralSecurityException {
    for (String issued :
        List.of(
            authority.issue("n1", List.of("n1", "127.0.0.1")).certificate(),
            authority.renew(oldNode),
            authority.replace(oldNode).certificate())) {
      validate(parse(issued), oldCa);
      assertSameProfile(oldNode, parse(issued));
      assertEquals(authority.nodeEnd(), parse(issued).getNotAfter().toInstant());
    }
  }

  @Test
  void shouldAcceptOldNodesAfterRenewingItsOwnCertificate() throws GeneralSecurityException {
    X509Certificate renewed = parse(authority.own().certificate());

    validate(oldNode, renewed);
    assertSameProfile(oldCa, renewed);
  }

  @Test
  void shouldRefuseAnotherKeyAndACertificateWithoutItsKeyId() throws GeneralSecurityException {
    String otherKey = new CertificateAuthority(now).own().key();

    assertThrows(InvalidKeyException.class, () -> CertificateAuthority.load(oldCa, otherKey, now));
    assertThrows(
        CertificateException.class, () -> CertificateAuthority.load(oldNode, OLD_KEY, now));
  }

  private void validate(X509Certificate node, X509Certificate ca) throws GeneralSecurityException {
    var trust = new PKIXParameters(Set.of(new TrustAnchor(ca, null)));
    trust.setRevocationEnabled(false);
    trust.setDate(Date.from(now));
    var path = CertificateFactory.getInstance("X.509").generateCertPath(List.of(node));
    CertPathValidator.getInstance("PKIX").validate(path, trust);
  }

  private static void assertSameProfile(X509Certificate old, X509Certificate issued) {
    assertArrayEquals(
        old.getSubjectX500Principal().getEncoded(), issued.getSubjectX500Principal().getEncoded());
    assertArrayEquals(
        old.getIssuerX500Principal().getEncoded(), issued.getIssuerX500Principal().getEncoded());
    assertEquals(old.getSigAlgOID(), issued.getSigAlgOID());
    assertEquals(old.getCriticalExtensionOIDs(), issued.getCriticalExtensionOIDs());
    assertEquals(old.getNonCriticalExtensionOIDs(), issued.getNonCriticalExtensionOIDs());
    Stream.concat(
            old.getCriticalExtensionOIDs().stream(), old.getNonCriticalExtensionOIDs().stream())
        .forEach(
            id -> assertArrayEquals(old.getExtensionValue(id), issued.getExtensionValue(id), id));
  }

  private static X509Certificate parse(String pem) throws CertificateException {
    var in = new ByteArrayInputStream(pem.getBytes(US_ASCII));
    return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
  }
}
