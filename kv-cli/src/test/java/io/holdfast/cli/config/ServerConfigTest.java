package io.holdfast.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.raft.PeerTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests valid server configurations, and the errors for invalid ones. */
class ServerConfigTest {
  private static final String HASH = "$2a$04$......................5K7rF0sZ8uG9mC1bV2nX3oL4pQ6wE0i";

  @TempDir Path folder = Path.of("");

  private ServerConfig read(String text) throws IOException {
    return ServerConfig.read(
        Files.writeString(folder.resolve("h.conf"), text), Map.of("TOKEN", "from-outside")::get);
  }

  @Test
  void shouldParseNatsServerConfigSyntax() throws IOException {
    ServerConfig config =
        read(
            """
            # a comment
            listen: 0.0.0.0:4333
            http: "127.0.0.1:8333" // another
            server_name = east
            jetstream { store_dir: data }
            max_payload: 2MB, max_connections 100; ping_interval: "30s"
            write_deadline 2.5
            io_threads: 7
            tls {
              cert_file: "cert.pem"
              key_file: /keys/key.pem
              ca_file: ca.pem
              verify: true
              timeout: 0.5
            }
            authorization
            {
              users = [
                {user: a, password: "secret"}
              ]
            }
            """);

    ServerConfig.Settings settings = config.settings();
    assertEquals("0.0.0.0", settings.host());
    assertEquals(4333, settings.port());
    assertEquals("127.0.0.1", settings.httpHost());
    assertEquals(8333, settings.httpPort());
    assertEquals(folder.resolve("data"), settings.data());
    var options = ServerOptions.builder();
    settings.limit(options);
    assertEquals("east", options.build().serverName());
    assertEquals(2 << 20, options.build().maxPayload());
    assertEquals(100, options.build().maxConnections());
    assertEquals(7, options.build().ioThreads());
    assertEquals(Duration.ofSeconds(30), options.build().pingInterval());
    assertEquals(Duration.ofMillis(2500), options.build().writeDeadline());
    TlsOptions tls = config.tls();
    assertNotNull(tls);
    assertEquals(folder.resolve("cert.pem"), tls.certificate());
    assertEquals(Path.of("/keys/key.pem"), tls.key());
    assertEquals(folder.resolve("ca.pem"), tls.authorities());
    assertEquals(Duration.ofMillis(500), tls.timeout());
    assertTrue(config.access().requireLogin());
  }

  @Test
  void shouldReadTheNodesOfACluster() throws IOException {
    ClusterKeys cluster =
        read("cluster { node: n2, nodes { n1: \"10.0.0.1:6222\", n2: \"db.local:6223\" },"
                + " tls { cert_file: /n2.pem, key_file: /n2.key, ca_file: /ca.pem },"
                + " election_timeout: 1s }")
            .settings()
            .cluster();

    assertEquals("n2", cluster.node());
    assertEquals(
        Map.of(
            "n1", InetSocketAddress.createUnresolved("10.0.0.1", 6222),
            "n2", InetSocketAddress.createUnresolved("db.local", 6223)),
        cluster.nodes());
    assertEquals(
        new PeerTls(Path.of("/ca.pem"), Path.of("/n2.pem"), Path.of("/n2.key")), cluster.tls());
    assertEquals(Duration.ofSeconds(1), cluster.electionTimeout());
  }

  @Test
  void shouldParseAJsonConfig() throws IOException {
    ServerConfig config =
        read("{\"port\": 4333,\n \"authorization\": {\"token\": \"s3\\u0063\"}}\n");

    assertEquals(4333, config.settings().port());
    assertTrue(config.access().requireLogin());
  }

  @Test
  void shouldLeaveAllSettingsUnsetForAnEmptyFile() throws IOException {
    ServerConfig config = read("\n# only a comment");

    assertEquals(ServerConfig.NONE.settings(), config.settings());
    assertNull(config.tls());
    assertEquals(List.of(), config.warnings());
    assertNull(config.settings().host());
    assertFalse(config.access().requireLogin());
  }

  @Test
  void shouldTakeSecretsFromTheEnvironmentAndFromOtherFiles() throws IOException {
    Files.writeString(folder.resolve("users.conf"), "authorization { token: $TOKEN }");

    ServerConfig config = read("port: 1\ninclude users.conf\n");

    assertEquals(AccessRules.class, config.access().getClass());
    assertTrue(config.access().requireLogin());
  }

  @Test
  void shouldWarnOfAPlaintextSecretInAWorldReadableFile() throws IOException {
    String clear = "authorization { user: a, password: hunter2 }";
    Path file = Files.writeString(folder.resolve("h.conf"), clear);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    String warning = ServerConfig.read(file).warnings().toString();
    assertTrue(warning.contains("h.conf contains a plaintext password or token"), warning);
    assertFalse(warning.contains("hunter2"), warning);

    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    assertEquals(0, ServerConfig.read(file).warnings().size());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "port 70000 | 1: 'port' is '70000', expected a number from 0 to 65535",
        "~port: x | 2: 'port' is 'x', expected a number",
        "prot: 1 | 1: 'prot' is unknown; valid keys: listen, host, net, port,",
        "gateway { port: 1 } | 1: 'gateway' is a NATS server setting that Holdfast does not support",
        "cluster { port: 1 } | 1: 'cluster.port' does not name the members",
        "cluster { nmae: a } | 1: 'cluster.nmae' is unknown; valid keys: node, nodes, tls, election_timeout",
        "server_name: a~cluster { routes: [nats://b:1, nats://c:1] } | 2: 'cluster.routes' does not name the members",
        "jetstream: disabled | 1: 'jetstream' is 'disabled'",
        "jetstream { store_dir: null } | 1: the value of 'store_dir' is null",
        "server_name: ${HOME} | write a variable as $NAME",
        "UNUSED = 1 | 1: 'UNUSED' is unknown",
        "cluster { tls { cert_file: a, key_file: b } } | 1: 'cluster.tls.ca_file' is missing",
        "cluster { nodes { n1: here } } | 1: 'cluster.nodes.n1': the node has the invalid address 'here', expected HOST:PORT",
        "port: 1~port: 2 | 2: key 'port' is defined twice, first at h.conf:1",
        "host: a~net: b | 2: 'net' duplicates an equivalent key",
        "listen: 1~port: 2 | 1: 'listen' conflicts with host and port",
        "listen: ':1' | 1: 'listen' has no host before ':'",
        "http { } | 1: 'http' is a section in braces, expected one value",
        "port: | 1: key 'port' has no value: write port: VALUE",
        "port~4222 | 1: key 'port' has no value",
        "host: a b | 1: unexpected text after the value of 'host'",
        "jetstream { store_dir: x~ | 1: unclosed '{'",
        "} | 1: unmatched '}'",
        "host: 'a~b' | 1: the value of 'host' has no closing '",
        "host: $NOTHERE | 1: environment variable 'NOTHERE' is not set",
        "host: '' | 1: 'host' is empty",
        "max_payload: much | 1: 'max_payload' is invalid: 'much' is not a size",
        "max_payload: 1 | 1: 'max_payload' is 1 bytes, expected 1024 to",
        "max_pending: 64k | 1: 'max_pending': server options: max pending bytes must be at least twice",
        "ping_interval: soon | 1: 'ping_interval' is invalid: 'soon' is not a duration",
        "ping_interval: 1ms | 1: 'ping_interval' is 1ms, expected at least 10ms",
        "io_threads: 0 | 1: 'io_threads' is",
        "insecure: maybe | 1: 'insecure' is 'maybe', expected true or false",
        "log_level: loud | 1: 'log_level' is 'loud', expected debug, info, warn or error",
        "tls { key_file: k } | 1: 'tls.cert_file' is missing: specify a PEM file",
        "tls { cert_file: c, key_file: k, verify: true } | 1: 'tls.ca_file' is missing",
        "tls { cert_file: c, key_file: k, ca_file: a } | 1: 'tls.verify' must be true",
        "tls { cert_file: c, key_file: k, pinned: a } | 1: 'tls.pinned' is unknown",
        "allow_non_tls: true | 1: 'allow_non_tls' requires a tls section",
        "tls: on | 1: 'tls' is a value, expected a section",
        "authorization { } | 1: 'authorization' needs exactly one of users",
        "authorization { token: t, user: u, password: p } | 1: 'authorization' needs exactly one",
        "authorization { users: [ ] } | 1: 'authorization': the list of users is empty",
        "authorization {~users [~{ user: a } ] } | 3: 'authorization.users[1].password' is missing: add one, preferably hashed",
        "authorization { users [ { password: p } ] } | 1: a user has neither 'user' nor 'nkey'",
        "authorization { users [ { nkey: UABC } ] } | 1: 'authorization.users[1].nkey': invalid nkey",
        "authorization { user: a, password: '$2a$zz' } | 1: 'authorization.password': a password starts with '$2'",
        "authorization { users [ { user: a, password: p, buckets { b: rule } } ] } | 1: 'authorization.users[1].buckets.b' is 'rule', expected read, write or manage",
        "authorization { users [ { user: a, password: p, buckets { 'b.c': read } } ] } | bucket name 'b.c'",
        "authorization { users [ { user: a, password: p, permissions { publish: 'a..b' } } ] } | permission 'a..b' is not a valid subject",
        "authorization { users [ { user: a, password: p, allow: x } ] } | 'authorization.users[1].allow' is unknown",
        "tls { cert_file: c, key_file: k, ca_file: a, verify_and_map: true } | 'tls.verify_and_map' needs users",
        "include h.conf | includes are nested more than 16 deep",
      })
  void shouldReportTheFileLineAndKeyOfAnError(String text, String wrong) {
    var refused = assertThrows(InvalidArgumentException.class, () -> read(text.replace('~', '\n')));

    String said = String.valueOf(refused.getMessage()).replace(folder + "/", "");
    assertTrue(said.startsWith("h.conf:") && said.contains(wrong), said);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "authorization { user: a, password: hunter2 and more }",
        "authorization { user: a, password: 'hunter2 }",
        "authorization { user: a, password: [ hunter2 ] }",
        "authorization { user: a, password: '$2a$hunter2' }",
        "authorization { user: a, token: hunter2, password: hunter2 }",
        "authorization { users [ { nkey: hunter2 } ] }",
        "cluster { routes: [nats://a:hunter2@b:1] }",
        "jetstream { key: hunter2 }",
      })
  @Tag("G43")
  void shouldNotIncludeASecretInAnErrorMessage(String text) {
    var refused = assertThrows(InvalidArgumentException.class, () -> read(text));

    assertFalse(String.valueOf(refused.getMessage()).contains("hunter2"), refused.getMessage());
  }

  @Test
  void shouldDistinguishAnUnreadableFileFromAnInvalidOne() throws IOException {
    assertThrows(NoSuchFileException.class, () -> ServerConfig.read(folder.resolve("none.conf")));
    assertThrows(NoSuchFileException.class, () -> read("include none.conf"));
    Files.write(folder.resolve("bytes.conf"), new byte[] {(byte) 0xc3, 0x28});
    assertThrows(
        InvalidArgumentException.class, () -> ServerConfig.read(folder.resolve("bytes.conf")));
  }

  @Test
  void shouldAcceptAnUnquotedPasswordHash() throws IOException {
    assertTrue(read("authorization { user: a, password: " + HASH + " }").access().requireLogin());
  }

  @Test
  void shouldReadANatsStatefulSetConfigAndWarnOnceAboutIgnoredKeys() throws IOException {
    ServerConfig config =
        read(
"""
server_name: kv-1
pid_file: /run/kv.pid
lame_duck_duration: 30s
debug: true
accounts { $SYS { users: [{user: sys, password: x}] } }
jetstream { store_dir: /data, max_file_store: 10Gi }
cluster { name: east, port: 6222, routes: [nats://kv-0.kv:6222, nats://kv-1.kv:6222, nats://kv-2.kv:6222] }
""");
    ClusterKeys cluster = config.settings().cluster();
    assertEquals("kv-1", cluster.node());
    assertEquals("east", cluster.name());
    assertEquals(Set.of("kv-0", "kv-1", "kv-2"), cluster.nodes().keySet());
    assertEquals("debug", config.settings().logLevel());
    assertNull(config.settings().quota());
    assertEquals(1, config.warnings().size());
    for (String key : List.of("pid_file", "accounts", "jetstream.max_file_store (use quota)")) {
      assertTrue(config.warnings().get(0).contains(key), key);
    }
  }

  @Test
  void shouldResolveVariablesAndUnits() throws IOException {
    Files.writeString(folder.resolve("vars.conf"), "READER = { sub: \">\" }\nmax_conn: $LIMIT");
    ServerConfig config =
        read(
"""
LIMIT = 64K\rinclude vars.conf
jetstream: enabled
server_name: "\\x41"
max_payload: 2Mi
ping_interval: "1m30s"
authorization { users = [{user: a, password: b, permissions: $READER}] }
""");
    LimitKeys limits = config.settings().limits();
    assertEquals(64_000, limits.maxConnections());
    assertEquals("A", limits.serverName());
    assertEquals(2L << 20, limits.maxPayload());
    assertEquals(Duration.ofSeconds(90), limits.pingInterval());
    assertTrue(config.access().requireLogin());
  }

  @Test
  void shouldReportAllConfigErrorsAtOnce() {
    String text =
"""
port: x
max_payload: much
accounts { A {}, B {} }
jetstream { cipher: aes }
tls { key_file: k }
authorization { users [ { user: a }
  { user: b, password: c, permissions { allow_responses: true } } ] }
prot: 1
""";
    var refused = assertThrows(InvalidArgumentException.class, () -> read(text));
    assertEquals(
        List.of("1", "2", "3", "4", "5", "6", "7", "8"),
        String.valueOf(refused.getMessage())
            .lines()
            .map(line -> line.replaceFirst(".*h.conf:(\\d+):.*", "$1"))
            .sorted()
            .toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "tls { ca_file: a, min_version: 1.3 } | tls.cert_file tls.key_file tls.verify tls.min_version",
        "tls { cert_file: c, key_file: k, first: x, pinned: a } | tls.handshake_first tls.pinned",
        "tls { cert_file: c, key_file: k, verify_and_map: true }, authorization { user: a } | tls.ca_file",
        "authorization { password: p, auth_callout { } } | authorization authorization.auth_callout",
        "authorization { token: t, default_permissions { pub: 'a b', sub: 'a b' } } | authorization.default_permissions.publish authorization.default_permissions.subscribe",
        "cluster { nodes { a: x, b: y }, nmae: c } | cluster.nodes.a cluster.nodes.b cluster.nmae",
        "cluster { tls { cert_file: c } } | cluster.tls.ca_file cluster.tls.key_file",
      })
  void shouldReportEveryProblemOfASection(String text, String keys) {
    var refused = assertThrows(InvalidArgumentException.class, () -> read(text));
    assertEquals(
        List.of(keys.split(" ", -1)),
        String.valueOf(refused.getMessage())
            .lines()
            .map(line -> line.replaceFirst(".*?h.conf:1: '(.*?)'.*", "$1"))
            .toList());
  }
}
