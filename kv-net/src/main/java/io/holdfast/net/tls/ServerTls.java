package io.holdfast.net.tls;

import io.holdfast.kv.Internal;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.CertificateExpiry;
import io.holdfast.kv.internal.CertifiedKey;
import io.holdfast.kv.tls.PemFiles;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * A server's loaded TLS certificates and key. Uses BoringSSL if {@code
 * netty-tcnative-boringssl-static} is on the class path and loads, because the JDK's handshakes are
 * too slow for all clients of a failed node to reconnect within their leases. Immutable.
 */
public final class ServerTls {
  private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  /** Netty's own switch, which Netty reads only once. */
  private static final String JDK_ONLY = "io.netty.handler.ssl.noOpenSsl";

  private final TlsOptions options;
  private final SslContext context;

  private ServerTls(TlsOptions options, SslContext context) {
    this.options = options;
    this.context = context;
  }

  /**
   * Loads the certificate files.
   *
   * @param options the TLS settings
   * @return the loaded context
   * @throws InvalidArgumentException if a file is unreadable or invalid
   */
  public static ServerTls load(TlsOptions options) {
    Path authorities = options.authorities();
    PemFiles.require("certificate", options.certificate());
    PemFiles.require("key", options.key());
    PemFiles.require("authorities", authorities);
    try {
      CertifiedKey shown = CertifiedKey.read(options.certificate(), options.key());
      var builder =
          SslContextBuilder.forServer(shown.key(), shown.chain())
              .sslProvider(provider(shown, authorities != null))
              .protocols(PROTOCOLS);
      if (authorities != null) {
        builder
            .trustManager(CertificateExpiry.certificates(authorities))
            .clientAuth(ClientAuth.REQUIRE);
      }
      return new ServerTls(options, builder.build());
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw PemFiles.unusable(e, options.certificate(), options.key(), authorities);
    }
  }

  /**
   * BoringSSL cannot sign with a DSA key. It also refuses client certificates with P-521, Ed25519
   * or RSASSA-PSS keys, and Netty has no option to allow them.
   */
  private static SslProvider provider(CertifiedKey shown, boolean verifiesClients) {
    boolean supported =
        !verifiesClients && List.of("RSA", "EC").contains(shown.key().getAlgorithm());
    return supported
            && !Boolean.getBoolean(JDK_ONLY)
            && OpenSsl.isAvailable()
            && "BoringSSL".equals(OpenSsl.versionString())
        ? SslProvider.OPENSSL
        : SslProvider.JDK;
  }

  /** {@return the name of the TLS implementation, for the log} */
  @Internal
  public String implementation() {
    return context instanceof JdkSslContext ? "the JDK" : "BoringSSL";
  }

  /** {@return the settings that this context was loaded from} */
  public TlsOptions options() {
    return options;
  }

  /**
   * Creates the TLS handler for one connection. The caller limits the time of its handshake.
   *
   * @param allocator the connection's allocator
   * @param computations runs the handshake's cryptography
   * @return the handler
   */
  @Internal
  public SslHandler handler(ByteBufAllocator allocator, Executor computations) {
    SslHandler handler = context.newHandler(allocator, computations);
    handler.setHandshakeTimeoutMillis(0);
    return handler;
  }
}
