package io.holdfast.raft.link;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.CertificateExpiry;
import io.holdfast.kv.internal.CertifiedKey;
import io.holdfast.kv.tls.KeyFiles;
import io.holdfast.kv.tls.PemFiles;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;

/**
 * Provides mutual TLS for peer connections (guarantee G42). Changed files are reloaded before the
 * next connection, unless they are invalid. Thread-safe.
 */
public final class LinkTls {
  /** The handshake timeout, which allows for key generation on a busy machine. */
  static final Duration HANDSHAKE = Duration.ofSeconds(2);

  private static final int MAX_FLIGHTS = 8;
  private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  private final KeyFiles<Contexts> files;

  private record Contexts(SslContext accepting, SslContext connecting) {}

  private LinkTls(KeyFiles<Contexts> files) {
    this.files = files;
  }

  /**
   * Loads the files, blocking on I/O.
   *
   * @throws InvalidArgumentException if a file is missing or invalid
   */
  public static LinkTls load(Path authorities, Path certificate, Path key) {
    return new LinkTls(
        new KeyFiles<>(
            List.of(authorities, certificate, key), () -> read(authorities, certificate, key)));
  }

  /**
   * Like {@link #load(Path, Path, Path)}, but changed files must also pass {@link #check}.
   *
   * @param node the name of this node
   */
  public static LinkTls load(Path authorities, Path certificate, Path key, String node) {
    var loaded = new AtomicBoolean();
    return new LinkTls(
        new KeyFiles<>(
            List.of(authorities, certificate, key),
            () ->
                loaded.getAndSet(true)
                    ? readChecked(authorities, certificate, key, node)
                    : read(authorities, certificate, key)));
  }

  /**
   * Checks that peers would accept these files from {@code node}. They ignore the dates of a
   * trusted CA.
   *
   * @throws InvalidArgumentException if not
   */
  public static void check(Path authorities, Path certificate, Path key, String node) {
    var unused = readChecked(authorities, certificate, key, node);
  }

  private static Contexts readChecked(Path authorities, Path certificate, Path key, String node) {
    Contexts contexts = read(authorities, certificate, key);
    CertificateExpiry.read(certificate, null).forEach(each -> each.requireValid(Instant.now()));
    try {
      var names = CertificateExpiry.certificates(certificate).get(0).getSubjectAlternativeNames();
      if (names == null
          || names.stream().noneMatch(name -> node.equalsIgnoreCase(String.valueOf(name.get(1))))) {
        throw new InvalidArgumentException(
            "certificate %s does not have the DNS name '%s', so peers would reject this node: use its own certificate"
                .formatted(certificate, node));
      }
    } catch (CertificateParsingException e) {
      throw PemFiles.unusable(e, certificate);
    }
    return contexts;
  }

  private static Contexts read(Path authorities, Path certificate, Path key) {
    PemFiles.require("authorities", authorities);
    PemFiles.require("certificate", certificate);
    PemFiles.require("key", key);
    try {
      CertifiedKey shown = CertifiedKey.read(certificate, key);
      var trusted = CertificateExpiry.certificates(authorities);
      SslContext accepting =
          SslContextBuilder.forServer(shown.key(), shown.chain())
              .sslProvider(SslProvider.JDK)
              .protocols(PROTOCOLS)
              .trustManager(trusted)
              .clientAuth(ClientAuth.REQUIRE)
              .build();
      SslContext connecting =
          SslContextBuilder.forClient()
              .sslProvider(SslProvider.JDK)
              .protocols(PROTOCOLS)
              .trustManager(trusted)
              .keyManager(shown.key(), shown.chain())
              // LinkSecurity verifies the node name instead of the host name.
              .endpointIdentificationAlgorithm(null)
              .build();
      selfTest(accepting, connecting);
      return new Contexts(accepting, connecting);
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      // The handshake's own error does not name the dates.
      CertificateExpiry.read(certificate, null).forEach(each -> each.requireValid(Instant.now()));
      throw PemFiles.unusable(e, certificate, key, authorities);
    }
  }

  /** Performs an in-memory handshake to detect certificates that peers would reject. */
  private static void selfTest(SslContext accepting, SslContext connecting) throws SSLException {
    SslHandler server = accepting.newHandler(UnpooledByteBufAllocator.DEFAULT);
    SslHandler client = connecting.newHandler(UnpooledByteBufAllocator.DEFAULT);
    var one = new EmbeddedChannel(server);
    var other = new EmbeddedChannel(client);
    try {
      for (int flight = 0; flight < MAX_FLIGHTS; flight++) {
        pass(other, one);
        pass(one, other);
      }
      if (!server.handshakeFuture().isSuccess() || !client.handshakeFuture().isSuccess()) {
        throw new SSLException("the certificate is not trusted by the configured CAs");
      }
    } catch (RuntimeException e) {
      throw new SSLException("the certificate, key and CA certificates do not match", e);
    } finally {
      one.finishAndReleaseAll();
      other.finishAndReleaseAll();
    }
  }

  private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
    for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      to.writeInbound(bytes);
    }
  }

  /** Creates the handler for an incoming connection. */
  SslHandler accepting(ByteBufAllocator allocator) {
    return limited(files.newest().accepting().newHandler(allocator));
  }

  /** Creates the handler for an outgoing connection. */
  SslHandler connecting(ByteBufAllocator allocator) {
    return limited(files.newest().connecting().newHandler(allocator));
  }

  private static SslHandler limited(SslHandler handler) {
    handler.setHandshakeTimeout(HANDSHAKE.toMillis(), TimeUnit.MILLISECONDS);
    return handler;
  }
}
