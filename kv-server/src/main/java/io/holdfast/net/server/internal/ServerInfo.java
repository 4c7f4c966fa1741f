package io.holdfast.net.server.internal;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.connection.Hello;
import io.holdfast.net.server.internal.protocol.ServerFrame;
import io.holdfast.net.tls.TlsOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The server details sent to clients in {@code INFO}.
 *
 * @param serverId an id that is unique to this server instance
 * @param clusterId a digest of the cluster's ID, or empty if there is none yet
 */
record ServerInfo(
    String serverId,
    String host,
    int port,
    ServerOptions options,
    boolean clustered,
    String clusterId) {
  /** The nats-server version whose protocol behaviour this server implements. */
  static final String VERSION = "2.12.0";

  private static final int EXTENSION_VERSION = 1;

  /** Returns the {@code INFO} frame for one client. */
  ServerFrame.Info frame(Hello hello) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("server_id", serverId);
    fields.put("server_name", options.serverName());
    fields.put("version", VERSION);
    fields.put("proto", 1);
    // RemoteStore recognizes Holdfast by this prefix.
    fields.put("go", "java" + Runtime.version().feature());
    fields.put("host", host);
    fields.put("port", port);
    fields.put("headers", true);
    fields.put("max_payload", options.maxPayload());
    fields.put("jetstream", true);
    fields.put("client_id", hello.clientId());
    fields.put("client_ip", hello.clientIp());
    if (clustered) {
      fields.put("cluster", options.clusterName());
    }
    putSecurity(hello, fields);
    if (!hello.alternatives().isEmpty()) {
      fields.put("connect_urls", hello.alternatives());
    }
    if (hello.lameDuck()) {
      fields.put("ldm", true);
    }
    Map<String, Object> extension = new LinkedHashMap<>();
    extension.put("version", EXTENSION_VERSION);
    extension.put("spares", true);
    if (!clusterId.isEmpty()) {
      extension.put("cluster_id", clusterId);
    }
    fields.put("holdfast", extension);
    try {
      return new ServerFrame.Info(Bytes.wrap(JSON.std.asBytes(fields)));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write INFO", e);
    }
  }

  private void putSecurity(Hello hello, Map<String, Object> fields) {
    if (hello.loginRequired()) {
      fields.put("auth_required", true);
    }
    if (!hello.nonce().isEmpty()) {
      fields.put("nonce", hello.nonce());
    }
    TlsOptions tls = options.tls();
    if (tls != null) {
      boolean offered = tls.start() == TlsOptions.Start.OFFERED;
      fields.put(offered ? "tls_available" : "tls_required", true);
      if (tls.authorities() != null) {
        fields.put("tls_verify", true);
      }
    }
  }
}
