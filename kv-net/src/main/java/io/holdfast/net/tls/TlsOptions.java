package io.holdfast.net.tls;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a server.
 *
 * @param certificate a PEM file with the server's certificate chain
 * @param key a PEM file with its unencrypted key
 * @param authorities a PEM file of CAs for client certificates, or null if clients need no
 *     certificate
 * @param start when the handshake takes place
 * @param fallback with {@link Start#HANDSHAKE_FIRST}, how long to wait for a handshake before
 *     sending {@code INFO} in plain text; zero disables the fallback
 * @param timeout the handshake timeout
 */
public record TlsOptions(
    Path certificate,
    Path key,
    @Nullable Path authorities,
    Start start,
    Duration fallback,
    Duration timeout) {
  /** The default handshake timeout. */
  public static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** When the TLS handshake takes place. */
  public enum Start {
    /** After a plain-text {@code INFO}. Clients that do not start TLS are rejected. */
    REQUIRED,
    /** After a plain-text {@code INFO}, if the client chooses TLS. */
    OFFERED,
    /** Immediately, so that {@code INFO} is encrypted too. */
    HANDSHAKE_FIRST
  }

  /**
   * Validates the settings.
   *
   * @throws InvalidArgumentException if the fallback is negative or the timeout is less than 1 ms
   */
  public TlsOptions {
    if (fallback.isNegative()) {
      throw new InvalidArgumentException(
          "TLS fallback delay must not be negative, got " + DurationText.of(fallback));
    }
    if (timeout.toMillis() < 1) {
      throw new InvalidArgumentException(
          "TLS timeout must be at least 1 ms, got " + DurationText.of(timeout));
    }
  }

  /**
   * Creates settings that require TLS after {@code INFO}, without client certificates.
   *
   * @param certificate a PEM file with the server's certificate chain
   * @param key a PEM file with its unencrypted key
   * @return the settings
   */
  public static TlsOptions of(Path certificate, Path key) {
    return new TlsOptions(certificate, key, null, Start.REQUIRED, Duration.ZERO, TIMEOUT);
  }

  /**
   * Returns a copy that requires client certificates.
   *
   * @param authoritiesFile a PEM file of the CAs that may sign them
   * @return the new settings
   */
  public TlsOptions verify(Path authoritiesFile) {
    return new TlsOptions(certificate, key, authoritiesFile, start, fallback, timeout);
  }

  /**
   * Returns a copy with a different handshake mode.
   *
   * @param when when the handshake takes place
   * @return the new settings
   */
  public TlsOptions start(Start when) {
    return new TlsOptions(certificate, key, authorities, when, fallback, timeout);
  }

  /**
   * Returns a copy with a fallback for clients that do not support {@link Start#HANDSHAKE_FIRST}.
   *
   * @param delay how long to wait for a handshake before sending {@code INFO} in plain text
   * @return the new settings
   * @throws InvalidArgumentException if the delay is negative
   */
  public TlsOptions fallback(Duration delay) {
    return new TlsOptions(certificate, key, authorities, start, delay, timeout);
  }

  /**
   * Returns a copy with a different handshake timeout.
   *
   * @param longest the timeout
   * @return the new settings
   * @throws InvalidArgumentException if it is less than 1 ms
   */
  public TlsOptions timeout(Duration longest) {
    return new TlsOptions(certificate, key, authorities, start, fallback, longest);
  }
}
