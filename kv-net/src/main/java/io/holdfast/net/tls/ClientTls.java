package io.holdfast.net.tls;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.tls.CertificateExpiry;
import io.holdfast.kv.internal.tls.CertifiedKey;
import io.holdfast.kv.internal.tls.KeyFiles;
import io.holdfast.kv.internal.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a client. The server's host name is always verified.
 *
 * @param authorities a PEM file of trusted CA certificates, or null for the JVM's trust store
 * @param certificate a PEM file with the client's certificate chain, or null for none
 * @param key a PEM file with that certificate's unencrypted key, or null for none
 * @param first whether the TLS handshake precedes the server's {@code INFO}
 */
public record ClientTls(
    @Nullable Path authorities, @Nullable Path certificate, @Nullable Path key, boolean first) {
  /** Settings that use the JVM's trust store and no client certificate. */
  public static final ClientTls SYSTEM = new ClientTls(null, null, null, false);

  /**
   * Validates the settings.
   *
   * @throws InvalidArgumentException if only one of the certificate and key is given
   */
  public ClientTls {
    if ((certificate == null) != (key == null)) {
      throw new InvalidArgumentException(
          "a client certificate and its key must be used together: specify both files");
    }
  }

  /**
   * Returns a copy that trusts only the given CAs.
   *
   * @param file a PEM file of CA certificates
   * @return the new settings
   */
  public ClientTls trust(Path file) {
    return new ClientTls(file, certificate, key, first);
  }

  /**
   * Returns a copy that presents a client certificate.
   *
   * @param certificateFile a PEM file with the certificate chain
   * @param keyFile a PEM file with the unencrypted key
   * @return the new settings
   */
  public ClientTls withCertificate(Path certificateFile, Path keyFile) {
    return new ClientTls(authorities, certificateFile, keyFile, first);
  }

  /** {@return a copy that starts TLS immediately, for servers configured to handshake first} */
  public ClientTls handshakeFirst() {
    return new ClientTls(authorities, certificate, key, true);
  }

  /**
   * Loads the files into a TLS context. The context reloads changed files for each new connection,
   * and keeps the previous ones if they are invalid.
   *
   * @return the context
   * @throws InvalidArgumentException if a file is unreadable or invalid
   */
  public SSLContext context() {
    List<Path> files = Stream.of(authorities, certificate, key).filter(Objects::nonNull).toList();
    var newest = new KeyFiles<>(files, this::read);
    return new ReloadingSslContext(newest::newest);
  }

  private SSLContext read() {
    PemFiles.require("authorities", authorities);
    PemFiles.require("certificate", certificate);
    PemFiles.require("key", key);
    try {
      // JDK classes only, so that a client runs without Netty.
      SSLContext context = SSLContext.getInstance("TLS");
      TrustManager[] trust = {new HostnameVerifyingTrustManager(trusted())};
      context.init(keyManagers(), trust, null);
      return context;
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw PemFiles.unusable(e, certificate, key, authorities);
    }
  }

  private KeyManager[] keyManagers() throws GeneralSecurityException, IOException {
    if (certificate == null || key == null) {
      return new KeyManager[0];
    }
    CertifiedKey shown = CertifiedKey.read(certificate, key);
    char[] noPassword = {};
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    store.setKeyEntry("client", shown.key(), noPassword, shown.chain().toArray(Certificate[]::new));
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, noPassword);
    return factory.getKeyManagers();
  }

  private X509ExtendedTrustManager trusted() throws GeneralSecurityException, IOException {
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(authorities == null ? null : store(authorities));
    for (TrustManager manager : factory.getTrustManagers()) {
      if (manager instanceof X509ExtendedTrustManager found) {
        return found;
      }
    }
    throw new GeneralSecurityException("this JVM has no X.509 trust manager");
  }

  private static KeyStore store(Path file) throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (Certificate each : CertificateExpiry.certificates(file)) {
      store.setCertificateEntry("authority-" + store.size(), each);
    }
    return store;
  }
}
