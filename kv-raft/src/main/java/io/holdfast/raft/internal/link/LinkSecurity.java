package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.util.Endpoint;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a peer by matching its certificate against its name in the member list (guarantee
 * G41). The local list may be stale, so an unlisted peer is accepted if its certificate names no
 * listed node.
 *
 * @param names looks up node names on transport threads; must not block
 */
public record LinkSecurity(LinkTls tls, Names names) {
  /** Looks up node names in the member list. */
  public interface Names {
    /** Returns the peer's name, ignoring its incarnation, or null if it is not listed. */
    @Nullable String of(Endpoint peer);

    /** Returns whether a listed node has this name. */
    boolean isTaken(String name);
  }

  /** The type code of a DNS subject alternative name (RFC 5280, 4.2.1.6). */
  private static final Integer DNS_NAME = 2;

  /** Returns the reason the certificate does not match {@code peer}, or null if it does. */
  @Nullable String rejectionReason(ChannelPipeline pipeline, Endpoint peer) {
    String name = names.of(peer);
    List<String> shown = shown(pipeline);
    if (name == null) {
      return !shown.isEmpty() && shown.stream().noneMatch(names::isTaken)
          ? null
          : ("cannot authenticate %s: it is not in the member list, and its certificate is "
                  + "for %s")
              .formatted(peer, shown.isEmpty() ? "no DNS name" : String.join(", ", shown));
    }
    return shown.stream().anyMatch(name::equalsIgnoreCase)
        ? null
        : ("%s is node '%s', but its certificate is for %s: issue one with DNS:%s among "
                + "its subject alternative names")
            .formatted(
                peer, name, shown.isEmpty() ? "no DNS name" : String.join(", ", shown), name);
  }

  /** Describes a connection failure for the log. */
  static String explain(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof NotSslRecordException) {
      return "this node uses TLS but the peer does not: give every node a certificate, or "
          + "none";
    }
    return cause instanceof TooLongFrameException
        ? "received an invalid frame, possibly because only the peer uses TLS: give every"
            + " node a certificate, or none"
        : cause.toString();
  }

  private static List<String> shown(ChannelPipeline pipeline) {
    SslHandler handler = pipeline.get(SslHandler.class);
    var names = new ArrayList<String>();
    try {
      if (handler != null
          && handler.engine().getSession().getPeerCertificates()[0]
              instanceof X509Certificate certificate) {
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        for (List<?> each : alternatives == null ? List.<List<?>>of() : alternatives) {
          if (DNS_NAME.equals(each.get(0)) && each.get(1) instanceof String name) {
            names.add(name);
          }
        }
      }
    } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
      // Treat an unverifiable certificate as having no names.
      names.clear();
    }
    return names;
  }
}
