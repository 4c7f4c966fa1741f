package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.tls.CertificateExpiry;
import io.holdfast.net.remote.internal.connection.AttemptFailedException.Kind;
import io.holdfast.net.remote.internal.login.ServerUrl;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Records how far one attempt to connect came and what ended it, because jnats reports the same
 * error for every cause. Confined to the executor on which jnats reports events.
 */
final class ConnectAttempt {
  private enum Stage {
    CONNECTING,
    CONNECTED,
    HANDSHAKING,
    ENCRYPTED
  }

  private static final String REJECTED =
      "the server rejected the client's certificate, or requires one";
  private static final String SPECIFY = "specify a valid certificate and its key";

  private final ServerUrl server;
  private final ConnectionSettings settings;
  private Stage stage = Stage.CONNECTING;
  private boolean sentCertificate;
  private List<Certificate> ownChain = List.of();
  private String greeting = "";
  private String serverError = "";
  private @Nullable Throwable error;

  ConnectAttempt(ServerUrl server, ConnectionSettings settings) {
    this.server = server;
    this.settings = settings;
  }

  void connected() {
    if (stage == Stage.CONNECTING) {
      stage = Stage.CONNECTED;
    }
  }

  void greeted(String line) {
    connected();
    greeting = line;
  }

  void handshakeStarted() {
    stage = Stage.HANDSHAKING;
  }

  void presented(List<Certificate> chain) {
    ownChain = chain;
  }

  void handshakeCompleted(boolean withCertificate) {
    stage = Stage.ENCRYPTED;
    sentCertificate = withCertificate;
  }

  void serverError(String text) {
    serverError = text;
  }

  /** Keeps the first error, of which the later ones are consequences. */
  void failed(Throwable cause) {
    if (error == null) {
      error = cause;
    }
  }

  /** Returns the failure of an attempt that has ended. */
  AttemptFailedException failure() {
    CertificateExpiredException expired = find(CertificateExpiredException.class);
    if (expired != null) {
      return new AttemptFailedException(
          Kind.UNTRUSTED_SERVER,
          "the server's certificate has expired (%s): %s"
              .formatted(expired.getMessage(), CertificateExpiry.REMEDY));
    }
    SSLException tls = find(SSLException.class);
    String detail = tls == null ? "" : String.valueOf(tls.getMessage());
    if (detail.contains("Illegal given domain name") && server.host().contains("_")) {
      return new AttemptFailedException(
          Kind.UNTRUSTED_SERVER,
          "Java cannot verify a certificate for '%s', because of the underscore: use a host name without one"
              .formatted(server.host()));
    }
    if (tls != null && find(CertificateException.class) != null) {
      return new AttemptFailedException(
          Kind.UNTRUSTED_SERVER,
          "the TLS handshake failed: %s; check the CA file and the host name in the server's certificate"
              .formatted(detail));
    }
    boolean alert = detail.contains("Received fatal alert");
    if (alert && (detail.contains("certificate") || detail.contains("unknown_ca"))) {
      return new AttemptFailedException(
          Kind.REJECTED_CLIENT, REJECTED + " (" + detail + "): " + SPECIFY + ownExpiry());
    }
    // A reset can overtake the alert.
    if (stage == Stage.ENCRYPTED && !sentCertificate && greeting.contains("\"tls_verify\":true")) {
      return new AttemptFailedException(Kind.REJECTED_CLIENT, REJECTED + ": " + SPECIFY);
    }
    boolean closed =
        tls == null
            || tls.getCause() instanceof IOException
            || detail.contains("close_notify")
            || detail.contains("terminated the handshake");
    if (stage == Stage.HANDSHAKING && !closed) {
      return new AttemptFailedException(
          Kind.UNTRUSTED_SERVER,
          "the TLS handshake failed: %s; check the TLS settings of the client and the server"
              .formatted(detail));
    }
    if (stage == Stage.CONNECTING) {
      return new AttemptFailedException(Kind.UNAVAILABLE, unreachable());
    }
    boolean cutOff =
        (stage != Stage.CONNECTED || greeting.startsWith("INFO"))
            && mismatch() == null
            && (serverError.isEmpty() || serverError.contains("Timeout"));
    return new AttemptFailedException(
        cutOff ? Kind.LOGIN_CUT_OFF : Kind.UNAVAILABLE, unfinished() + ownExpiry());
  }

  /** The server's alert gives no reason, so names an expired certificate that the client sent. */
  private String ownExpiry() {
    for (int i = 0; i < ownChain.size(); i++) {
      if (ownChain.get(i) instanceof X509Certificate own) {
        Instant end = own.getNotAfter().toInstant();
        if (Instant.now().isAfter(end)) {
          return "; %s expired at %s"
              .formatted(
                  i == 0 ? "the client's certificate" : "a CA certificate in the client's chain",
                  end);
        }
      }
    }
    return "";
  }

  private String unreachable() {
    String host = "host '" + server.host() + "'";
    SocketException socket = find(SocketException.class);
    if (socket instanceof ConnectException
        && !String.valueOf(socket.getMessage()).contains("timed out")) {
      return "nothing listens on port %s of %s, start the server or correct the URL"
          .formatted(server.port(), host);
    }
    if (socket != null) {
      return host + " cannot be reached (" + socket.getMessage() + ")";
    }
    return find(SocketTimeoutException.class) != null
        ? host + " did not respond, check that it is running and reachable"
        : "no connection to " + host + " was made within " + limit() + ", try again";
  }

  private @Nullable String mismatch() {
    boolean wantsTls = settings.tls().isPresent();
    if (stage == Stage.CONNECTED && greeting.startsWith("INFO")) {
      if (!wantsTls && greeting.contains("\"tls_required\":true")) {
        return "the server requires TLS: use a tls:// URL, and specify the CA file if the CA is private";
      }
      if (wantsTls && !greeting.contains("\"tls_")) {
        return "the server does not support TLS: use a nats:// URL and remove the TLS options";
      }
    }
    return null;
  }

  private String unfinished() {
    String mismatch = mismatch();
    if (mismatch != null) {
      return mismatch;
    }
    if (!serverError.isEmpty()) {
      return "the server refused the connection: " + serverError;
    }
    boolean timedOut = find(TimeoutException.class) != null;
    if (stage == Stage.CONNECTED && !greeting.startsWith("INFO")) {
      return "the port is open, but no NATS handshake completed"
          + (timedOut ? " within " + limit() : "")
          + ": the server sent no INFO; check the port, whether the server expects the TLS handshake first, and whether a proxy waits for the client to send first";
    }
    String step = stage == Stage.HANDSHAKING ? "the TLS handshake" : "the login";
    return timedOut
        ? "%s did not complete within %s: try again, or allow more time".formatted(step, limit())
        : "the server closed the connection during %s: try again, and see the server's log if that fails too"
            .formatted(step);
  }

  private String limit() {
    return DurationText.display(settings.options().connectTimeout());
  }

  private <T extends Throwable> @Nullable T find(Class<T> type) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (type.isInstance(cause)) {
        return type.cast(cause);
      }
    }
    return null;
  }
}
