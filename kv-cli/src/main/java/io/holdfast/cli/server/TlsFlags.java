package io.holdfast.cli.server;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.tls.TlsOptions;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** TLS options for the server. If any is given, they replace the file's whole TLS section. */
final class TlsFlags {
  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "Enable TLS with this PEM certificate chain; requires --tls-key.")
  private @Nullable Path certificate;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "Private key of the server certificate, in PEM format.")
  private @Nullable Path key;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description = "Require client certificates signed by a CA in this PEM file.")
  private @Nullable Path authorities;

  /** Returns the settings from the flags, or {@code fallback} if no flag was given. */
  @Nullable TlsOptions or(@Nullable TlsOptions fallback) {
    if (certificate == null && key == null && authorities == null) {
      return fallback;
    }
    if (certificate == null || key == null) {
      throw new InvalidArgumentException(
          "TLS needs a certificate and its key: give both --tls-cert and --tls-key");
    }
    TlsOptions options = TlsOptions.of(certificate, key);
    return authorities == null ? options : options.verify(authorities);
  }

  boolean given() {
    return certificate != null;
  }
}
