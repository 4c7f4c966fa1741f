package io.holdfast.raft.internal.link;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.SecretFiles;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.tls.CertificateExpiry;
import io.holdfast.kv.internal.tls.CertifiedKey;
import io.holdfast.kv.internal.tls.PemFiles;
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
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/**
 * Provides mutual TLS for peer connections (guarantee G42). A connection uses the certificates that
 * were last {@linkplain #install installed}, so an event loop never reads a file. Thread-safe.
 */
public final class LinkTls {
  /** The handshake timeout, which allows for key generation on a busy machine. */
  static final Duration HANDSHAKE = Duration.ofSeconds(2);

  private static final Log logger = Log.of(LinkTls.class);
  private static final int MAX_FLIGHTS = 8;
  private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  private final List<Path> files;
  private final Supplier<Contexts> reader;
  private volatile Loaded current;

  // Confined to poll().
  private List<Bytes> seen = List.of();
  private List<Bytes> refused = List.of();

  private record Contexts(
      SslContext accepting,
      SslContext connecting,
      List<CertificateExpiry> dates,
      Certificates certificates) {}

  /** A node's certificate chain, and the CAs that it trusts. */
  public record Certificates(List<X509Certificate> chain, List<X509Certificate> authorities) {}

  /** Certificates that have been read and checked. Immutable. */
  public static final class Loaded {
    private final List<Bytes> contents;
    private final Contexts contexts;

    private Loaded(List<Bytes> contents, Contexts contexts) {
      this.contents = contents;
      this.contexts = contexts;
    }
  }

  private LinkTls(Path authorities, Path certificate, Path key, Supplier<Contexts> reader) {
    this.files = List.of(authorities, certificate, key);
    this.reader = reader;
    this.current = new Loaded(contents(files), read(authorities, certificate, key));
  }

  /**
   * Loads the files, blocking on I/O.
   *
   * @throws InvalidArgumentException if a file is missing or invalid
   */
  public static LinkTls load(Path authorities, Path certificate, Path key) {
    return new LinkTls(authorities, certificate, key, () -> read(authorities, certificate, key));
  }

  /**
   * Like {@link #load(Path, Path, Path)}, but changed files must also pass {@link #check}.
   *
   * @param node the name of this node
   */
  public static LinkTls load(Path authorities, Path certificate, Path key, String node) {
    return new LinkTls(
        authorities, certificate, key, () -> readChecked(authorities, certificate, key, node));
  }

  /**
   * Checks that peers would accept these files from {@code node}. They ignore the dates of a
   * trusted CA.
   *
   * @throws InvalidArgumentException if not
   */
  public static void check(Path authorities, Path certificate, Path key, String node) {
    var _ = readChecked(authorities, certificate, key, node);
  }

  /**
   * Reads and checks the files as they are now, and changes nothing. Blocks on I/O.
   *
   * @throws InvalidArgumentException if they are invalid
   */
  public Loaded prepare() {
    // The contents first, so that the next poll notices a concurrent change.
    return new Loaded(contents(files), reader.get());
  }

  /**
   * Checks the files if they are not those in use. Blocks on I/O.
   *
   * @throws InvalidArgumentException if they are invalid
   */
  public void checkFiles() {
    if (!contents(files).equals(current.contents)) {
      var _ = reader.get();
    }
  }

  /** Uses the result of {@link #prepare} for new connections. */
  public void install(Loaded loaded) {
    current = loaded;
  }

  /**
   * Installs changed files once two calls in a row have seen the same contents, so that a renewal
   * needs no signal. Invalid files are logged once. Blocks on I/O; calls must not overlap.
   */
  public void poll() {
    List<Bytes> before = seen;
    seen = contents(files);
    if (!seen.equals(before) || seen.equals(current.contents)) {
      return;
    }
    try {
      install(prepare());
      refused = List.of();
      logger.info("Reloaded changed TLS files for peers: {}", files);
    } catch (InvalidArgumentException e) {
      // Tried again at the next poll, because a certificate may not be valid yet.
      if (!seen.equals(refused)) {
        logger.warn(
            "Could not reload TLS files; keeping the previous keys and certificates: {}",
            e.getMessage());
      }
      refused = seen;
    }
  }

  /** Returns the validity of the certificates in use, this node's own first. */
  public List<CertificateExpiry> dates() {
    return current.contexts.dates();
  }

  /** Returns the certificates in use, whose files may have changed since. */
  public Certificates certificates() {
    return current.contexts.certificates();
  }

  private static List<Bytes> contents(List<Path> files) {
    return files.stream().map(LinkTls::content).toList();
  }

  private static Bytes content(Path file) {
    try {
      return Bytes.wrap(SecretFiles.bytes(file));
    } catch (IOException | InvalidArgumentException unreadable) {
      return Bytes.EMPTY; // Parsing the file reports the cause.
    }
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
      return new Contexts(
          accepting,
          connecting,
          CertificateExpiry.read(certificate, authorities),
          new Certificates(List.copyOf(shown.chain()), List.copyOf(trusted)));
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
    return limited(current.contexts.accepting().newHandler(allocator));
  }

  /** Creates the handler for an outgoing connection. */
  SslHandler connecting(ByteBufAllocator allocator) {
    return limited(current.contexts.connecting().newHandler(allocator));
  }

  private static SslHandler limited(SslHandler handler) {
    handler.setHandshakeTimeout(HANDSHAKE.toMillis(), TimeUnit.MILLISECONDS);
    return handler;
  }
}
