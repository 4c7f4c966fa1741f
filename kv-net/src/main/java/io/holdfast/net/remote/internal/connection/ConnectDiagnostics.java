package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.CertificateExpiry;
import io.holdfast.kv.time.DurationText;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateExpiredException;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Diagnoses a failed connection by probing each server. jnats reports the same error for an unknown
 * host, a closed port and a timeout.
 *
 * @param limit the connect timeout
 * @param tls the TLS context, or null for no TLS
 * @param tlsFirst whether the TLS handshake precedes {@code INFO}
 */
record ConnectDiagnostics(
    List<ServerUrl> servers, Duration limit, @Nullable SSLContext tls, boolean tlsFirst) {
  private static final String REFUSED = "the server rejected the client's certificate";

  private static final int MAX_LINE = 8192;
  private static final Duration MAX_PROBE_TIMEOUT = Duration.ofSeconds(1);

  /**
   * Probes each server with a timeout of up to one second and returns the exception to throw. Omits
   * the jnats error, which contains credentials.
   */
  HoldfastException explain() {
    List<String> reasons = servers.stream().map(this::reason).distinct().toList();
    String text =
        "cannot connect to "
            + String.join(",", servers.stream().map(ServerUrl::toString).toList())
            + ": "
            + String.join("; ", reasons);
    return reasons.stream().allMatch(each -> each.startsWith(REFUSED))
        ? new UnauthorisedException(text)
        : new UnavailableException(text);
  }

  private String reason(ServerUrl server) {
    InetAddress address;
    try {
      address = InetAddress.getByName(server.host());
    } catch (UnknownHostException e) {
      return "host '" + server.host() + "' is unknown, check its spelling";
    }
    Duration timeout = limit.compareTo(MAX_PROBE_TIMEOUT) < 0 ? limit : MAX_PROBE_TIMEOUT;
    try (var probe = new Socket()) {
      var socket = new InetSocketAddress(address, server.port());
      probe.connect(socket, (int) Math.max(1, timeout.toMillis()));
      probe.setSoTimeout((int) Math.max(1, timeout.toMillis()));
      return diagnoseOpenPort(server, probe);
    } catch (SocketTimeoutException e) {
      return "host '" + server.host() + "' did not respond, check that it is running and reachable";
    } catch (ConnectException e) {
      return "nothing listens on port "
          + server.port()
          + " of host '"
          + server.host()
          + "', start the server or correct the URL";
    } catch (IOException e) {
      return "host '" + server.host() + "' cannot be reached (" + e.getMessage() + ")";
    }
  }

  private String diagnoseOpenPort(ServerUrl server, Socket probe) {
    String greeting = tls != null && tlsFirst ? "" : line(probe);
    if (tls == null) {
      return greeting.contains("\"tls_required\":true")
          ? "the server requires TLS: use a tls:// URL, and specify the CA file if the CA "
              + "is private"
          : "the port is open, but no NATS handshake completed within "
              + DurationText.display(limit);
    }
    if (!tlsFirst && !greeting.contains("\"tls_")) {
      return greeting.isEmpty()
          ? "the port is open, but the server sent no INFO; it may require the TLS handshake first"
          : "the server does not support TLS: use a nats:// URL and remove the TLS options";
    }
    return handshake(server, probe, tls);
  }

  private static String handshake(ServerUrl server, Socket probe, SSLContext tls) {
    try (Socket layered =
        tls.getSocketFactory().createSocket(probe, server.host(), server.port(), true)) {
      ((SSLSocket) layered).startHandshake();
      return staysOpen(layered)
          ? "the server is reachable now, try again"
          : REFUSED + ", or requires one: specify a valid certificate and its key";
    } catch (IOException e) {
      String detail = String.valueOf(e.getMessage());
      String expired = expiry(e);
      if (expired != null) {
        return expired;
      }
      return detail.contains("alert") && detail.contains("certificate")
          ? REFUSED + ", or requires one (" + detail + "): specify a valid certificate and its key"
          : "the TLS handshake failed: "
              + detail
              + "; check the CA file and the host name in the server's certificate";
    }
  }

  /** Explains a handshake that failed because the server's certificate has expired. */
  static @Nullable String expiry(IOException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException) {
        return "the server's certificate has expired (%s): %s"
            .formatted(cause.getMessage(), CertificateExpiry.REMEDY);
      }
    }
    return null;
  }

  /**
   * Returns whether the server keeps the connection open. With TLS 1.3 it verifies the client
   * certificate only after the client has finished its handshake.
   */
  private static boolean staysOpen(Socket layered) throws IOException {
    try {
      layered.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.US_ASCII));
      return layered.getInputStream().read() >= 0;
    } catch (SocketException closed) {
      return false;
    }
  }

  /** Reads the server's first line, or returns an empty string if it sends nothing. */
  private static String line(Socket probe) {
    var line = new StringBuilder();
    try {
      InputStream in = probe.getInputStream();
      for (int next = in.read(); next > 0 && next != '\n' && line.length() < MAX_LINE; ) {
        line.append((char) next);
        next = in.read();
      }
    } catch (IOException silent) {
      return line.toString();
    }
    return line.toString();
  }
}
