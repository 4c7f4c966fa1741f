package io.holdfast.compatibility;

import io.holdfast.cli.config.ServerConfig;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.simulation.support.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Records which sample files the server's parser accepts. It rejects any unknown key. */
final class ConfigKeyProbe {
  /** One file per line; together they use every key and alias. */
  private static final String SAMPLES =
      """
      listen: "127.0.0.1:4222"
      host: 127.0.0.1
      net: 127.0.0.1
      port: 4222
      http: "127.0.0.1:8222"
      http_port: 8222
      monitor_port: 8222
      jetstream { store_dir: data }
      server_name: a
      log_level: warn
      quota: 64m
      scrub_every: 1h
      hung_disk_after: 20s
      insecure: true
      client_advertise: "127.0.0.1:4222"
      max_payload: 1m
      max_control_line: 4k
      max_connections: 10
      max_connections_per_address: 10
      max_subscriptions: 10
      max_pending: 64m
      write_deadline: 10s
      ping_interval: 2m
      io_threads: 2
      expose_metrics: true
      debug: true
      jetstream: enabled
      max_conn: 10, max_subs: 10
      jetstream { storedir: data }
      jetstream { store: data }
      jetstream { domain: d, sync_interval: always, max_file_store: 1g, max_memory_store: 1g }
      pid_file: pid, log_file: log, lame_duck_duration: 30s
      accounts { SYS { users [ { user: s, password: p } ] } }, system_account: SYS
      server_name: a, cluster { name: c, routes [ "nats://a.kv:6222", "nats://b.kv:6222" ] }
      tls { IDENTITY, first: true }
      tls { IDENTITY, immediate: auto }
      authorization { token: t, default_permission { pub: a, sub: b } }
      authorization { users [ { user: a, password: p, permission { publish: a } } ] }
      authorization { users [ { user: a, password: p, monitor: true } ] }
      authorization { users [ { user: a, password: p, previous_password: q } ] }
      watch_files: true
      tls { IDENTITY }, https: "127.0.0.1:8222"
      tls { IDENTITY }, https_port: 8222
      cluster { node: a, nodes { a: "127.0.0.1:6222" }, election_timeout: 1s }
      cluster { node: a, tls { IDENTITY, ca_file: ca-cert.pem } }
      tls { IDENTITY, timeout: 2s, handshake_first: true }
      tls { IDENTITY }, allow_non_tls: true
      tls { IDENTITY, ca_file: ca-cert.pem, verify: true }
      tls { IDENTITY, ca_file: ca-cert.pem, verify_and_map: true }, authorization { users [ { user: a } ] }
      authorization { token: t, timeout: 2s }
      authorization { token: t, default_permissions { publish: a, subscribe: b } }
      authorization { user: a, password: p }
      authorization { username: a, pass: p }
      authorization { users [ { username: a, pass: p } ] }
      authorization { users [ { nkey: UDXU4RCSJNZOIQHZNWXHXORDPRTGNJAHAHFRGZNEEJCPQTT2M7NLCNF4 } ] }
      authorization { users [ { user: a, password: p, buckets { a: read, b: write, c: manage } } ] }
      authorization { users [ { user: a, password: p, permissions { publish { allow: a, deny: b } } } ] }
      authorization { users [ { user: a, password: p, permissions { subscribe { allow: a, deny: b } } } ] }
      """
          .replace("IDENTITY", "cert_file: a-cert.pem, key_file: a-key.pem");

  private ConfigKeyProbe() {}

  static void run(Surface surface, Path directory) throws IOException {
    TestAuthority.in(directory).issue("a", "CN=a", "dns:a");
    for (String sample : SAMPLES.lines().toList()) {
      try {
        ServerConfig.read(Files.writeString(directory.resolve("sample.conf"), sample));
        surface.add("config " + sample);
      } catch (InvalidArgumentException e) {
        System.err.println("Rejected '" + sample + "': " + e.getMessage());
      }
    }
  }
}
