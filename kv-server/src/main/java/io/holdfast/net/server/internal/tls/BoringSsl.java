package io.holdfast.net.server.internal.tls;

import io.holdfast.kv.internal.tls.CertifiedKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.security.Security;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/** Creates a server context with BoringSSL, where that can replace the JDK's. */
final class BoringSsl {
  /** Netty's own switch, which Netty reads only once. */
  private static final String JDK_ONLY = "io.netty.handler.ssl.noOpenSsl";

  /** BoringSSL always enables these with TLS 1.3. */
  private static final List<String> FIXED_SUITES =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /** The groups and signature schemes that it always enables. */
  private static final Pattern FIXED_ALGORITHMS =
      Pattern.compile("(?i)x25519|secp(256|384|521)r1|rsa_pss_rsae|rsa_pkcs1_sha[235]");

  private static final int MAX_FLIGHTS = 8;

  private BoringSsl() {}

  /**
   * Returns a context that enables no more than {@code jdk}, and has completed a handshake.
   *
   * @throws SSLException with the reason, if the JDK must be used
   */
  static SslContext like(JdkSslContext jdk, CertifiedKey shown, boolean verifiesClients)
      throws SSLException {
    // It refuses client certificates with P-521, Ed25519 or RSASSA-PSS keys.
    require(!verifiesClients, "client certificates are required");
    require(List.of("RSA", "EC").contains(shown.key().getAlgorithm()), "the key is not RSA or EC");
    require(!Boolean.getBoolean(JDK_ONLY), JDK_ONLY + " is set");
    try {
      require(
          OpenSsl.isAvailable() && "BoringSSL".equals(OpenSsl.versionString()),
          "BoringSSL is not available");
      var engine = jdk.context().createSSLEngine();
      engine.setUseClientMode(false);
      return restrictedTo(engine.getSSLParameters(), shown);
    } catch (RuntimeException | LinkageError e) {
      throw new SSLException("BoringSSL failed a trial: " + e, e);
    }
  }

  private static SslContext restrictedTo(SSLParameters enabled, CertifiedKey shown)
      throws SSLException {
    List<String> suites = List.of(enabled.getCipherSuites());
    List<String> protocols =
        ServerTls.PROTOCOLS.stream().filter(List.of(enabled.getProtocols())::contains).toList();
    require(
        !protocols.isEmpty()
            && (!protocols.contains("TLSv1.3") || suites.containsAll(FIXED_SUITES))
            && System.getProperty("jdk.tls.namedGroups") == null
            && System.getProperty("jdk.tls.server.SignatureSchemes") == null
            && !FIXED_ALGORITHMS
                .matcher(String.valueOf(Security.getProperty("jdk.tls.disabledAlgorithms")))
                .find(),
        "BoringSSL cannot apply the JDK's restrictions on algorithms");
    var builder =
        SslContextBuilder.forServer(shown.key(), shown.chain())
            .sslProvider(SslProvider.OPENSSL)
            .protocols(protocols);
    if (protocols.contains("TLSv1.2")) {
      builder.ciphers(
          null,
          (none, defaults, supported) ->
              defaults.stream().filter(suites::contains).toArray(String[]::new));
    }
    SslContext context = builder.build();
    // Given no suite for TLS 1.2, it would enable all of them.
    require(
        !protocols.contains("TLSv1.2")
            || context.cipherSuites().stream().anyMatch(suite -> suite.contains("_WITH_")),
        "the JDK disables all of BoringSSL's suites for TLS 1.2");
    handshake(context, protocols);
    return context;
  }

  /** Fails with a mismatched version of the library, or a key usage that only the JDK ignores. */
  private static void handshake(SslContext context, List<String> protocols) throws SSLException {
    SslHandler client =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .protocols(protocols)
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .endpointIdentificationAlgorithm(null)
            .build()
            .newHandler(UnpooledByteBufAllocator.DEFAULT);
    SslHandler server = context.newHandler(UnpooledByteBufAllocator.DEFAULT);
    client.setHandshakeTimeoutMillis(0);
    server.setHandshakeTimeoutMillis(0);
    var accepting = new EmbeddedChannel(server);
    var connecting = new EmbeddedChannel(client);
    try {
      for (int flight = 0; flight < MAX_FLIGHTS; flight++) {
        pass(connecting, accepting);
        pass(accepting, connecting);
      }
      require(
          server.handshakeFuture().isSuccess() && client.handshakeFuture().isSuccess(),
          "BoringSSL did not complete a trial handshake");
    } finally {
      accepting.finishAndReleaseAll();
      connecting.finishAndReleaseAll();
    }
  }

  private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
    for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      to.writeInbound(bytes);
    }
  }

  private static void require(boolean condition, String otherwise) throws SSLException {
    if (!condition) {
      throw new SSLException(otherwise);
    }
  }
}
