package io.holdfast.node.internal.assembly;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.node.internal.CredentialReports;
import io.holdfast.node.internal.NodeCertificates;
import org.jspecify.annotations.Nullable;

/** Gives new users and certificates to every part of a node, or to none. Thread-safe. */
public record NodeReloader(
    NodeSettings settings,
    NodeCertificates certificates,
    CredentialReports reports,
    @Nullable NatsServer server,
    @Nullable MonitoringServer http) {
  public synchronized void reload(AccessRules access, @Nullable TlsOptions encryption) {
    NodeCertificates.Loaded checked = certificates.checkChanges(settings.tlsInUse(encryption));
    if (server != null) {
      server.reload(access, encryption);
      reports.serving(server, access);
    } else if (encryption == null && settings.tlsInUse(settings.tls()) != null) {
      throw new InvalidArgumentException(
          "cannot turn TLS off while the node is running: restart it");
    }
    certificates.install(checked);
    if (http != null) {
      http.reload(access);
    }
  }
}
