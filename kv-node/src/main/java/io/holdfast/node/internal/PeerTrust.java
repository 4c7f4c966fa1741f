package io.holdfast.node.internal;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.cluster.RestartReport.Trust;
import io.holdfast.kv.internal.tls.CertificateExpiry;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.internal.link.LinkTls;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Summarizes a node's certificates for peers, so that two nodes' files can be compared. */
final class PeerTrust {
  private PeerTrust() {}

  /**
   * Reads the files.
   *
   * @throws InvalidArgumentException if one is unusable
   */
  static Trust read(@Nullable PeerTls files) {
    if (files == null) {
      return Trust.NONE;
    }
    return of(
        new LinkTls.Certificates(
            CertificateExpiry.certificates(files.certificate()),
            CertificateExpiry.certificates(files.authorities())));
  }

  static Trust inUse(@Nullable LinkTls loaded) {
    return loaded == null ? Trust.NONE : of(loaded.certificates());
  }

  private static Trust of(LinkTls.Certificates certificates) {
    var chain = new ArrayList<>(certificates.chain());
    List<X509Certificate> authorities = certificates.authorities();
    for (int i = 0; i < chain.size(); i++) {
      for (X509Certificate authority : authorities) {
        if (!chain.contains(authority) && isSignedBy(chain.get(i), authority)) {
          chain.add(authority);
        }
      }
    }
    return new Trust(digests(chain), digests(authorities));
  }

  private static boolean isSignedBy(X509Certificate certificate, X509Certificate authority) {
    if (!certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }

  /** The digests only name keys in a report; no access depends on them. */
  private static List<String> digests(List<X509Certificate> certificates) {
    return certificates.stream()
        .map(each -> UUID.nameUUIDFromBytes(each.getPublicKey().getEncoded()).toString())
        .distinct()
        .toList();
  }
}
