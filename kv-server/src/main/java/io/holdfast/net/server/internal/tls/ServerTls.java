package io.holdfast.net.server.internal.tls;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.tls.CertificateExpiry;
import io.holdfast.kv.internal.tls.CertifiedKey;
import io.holdfast.kv.internal.tls.PemFiles;
import io.holdfast.net.tls.TlsOptions;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLException;

/**
 * A server's loaded TLS certificates and key. Uses BoringSSL if {@code
 * netty-tcnative-boringssl-static} is on the class path and behaves like the JDK, because the JDK's
 * handshakes are too slow for all clients of a failed node to reconnect within their leases.
 * Immutable.
 */
public final class ServerTls {
  static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  private final TlsOptions options;
  private final SslContext context;
  private final String implementation;

  private ServerTls(TlsOptions options, SslContext context, String implementation) {
    this.options = options;
    this.context = context;
    this.implementation = implementation;
  }

  /**
   * Loads the certificate files, and may complete a handshake in memory. Blocks.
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
              .sslProvider(SslProvider.JDK)
              .protocols(PROTOCOLS);
      if (authorities != null) {
        builder
            .trustManager(CertificateExpiry.certificates(authorities))
            .clientAuth(ClientAuth.REQUIRE);
      }
      var jdk = (JdkSslContext) builder.build();
      try {
        return new ServerTls(options, BoringSsl.like(jdk, shown, authorities != null), "BoringSSL");
      } catch (SSLException unsuitable) {
        return new ServerTls(options, jdk, "the JDK, because " + unsuitable.getMessage());
      }
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw PemFiles.unusable(e, options.certificate(), options.key(), authorities);
    }
  }

  /** {@return the TLS implementation, and why it is not BoringSSL, for the log} */
  public String implementation() {
    return implementation;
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
  public SslHandler handler(ByteBufAllocator allocator, Executor computations) {
    SslHandler handler = context.newHandler(allocator, computations);
    handler.setHandshakeTimeoutMillis(0);
    return handler;
  }
}
