package io.holdfast.net.server.internal;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.server.internal.tls.ServerTls;
import io.holdfast.net.tls.TlsOptions;
import org.jspecify.annotations.Nullable;

/**
 * Holds the TLS context for new connections. Reads are thread-safe; callers must serialize reloads.
 */
final class ReloadableTls {
  private volatile @Nullable ServerTls current;

  /** Loads the certificate files. Null options disable TLS. */
  ReloadableTls(@Nullable TlsOptions options) {
    current = options == null ? null : ServerTls.load(options);
  }

  @Nullable ServerTls current() {
    return current;
  }

  /** Reloads the certificate files, whose paths may have changed. */
  void reload(@Nullable TlsOptions options) {
    ServerTls before = current;
    if ((before == null) != (options == null)
        || (before != null && options != null && !sameMode(before.options(), options))) {
      throw new InvalidArgumentException(
          "cannot turn TLS or client verification on or off, or change the handshake "
              + "mode, while the server is running: restart it");
    }
    if (options != null) {
      current = ServerTls.load(options);
    }
  }

  private static boolean sameMode(TlsOptions before, TlsOptions now) {
    return before.start() == now.start()
        && (before.authorities() == null) == (now.authorities() == null);
  }
}
