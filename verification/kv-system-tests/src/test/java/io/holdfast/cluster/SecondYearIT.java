package io.holdfast.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.InProcessCli;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.net.tls.ClientTls;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes a generated cluster of processes through the tasks of {@code docs/operations/security.md}.
 */
@Tag("soak")
@Timeout(300)
class SecondYearIT {
  private static final Duration LONG = Duration.ofSeconds(60);

  private final String host = OwnAddress.choose().host();
  private final List<ServerProcess> nodes = new ArrayList<>();
  private String printed = "";

  @TempDir Path directory;

  @AfterEach
  void stop() throws InterruptedException {
    for (ServerProcess node : nodes) {
      node.kill();
    }
    nodes.clear();
  }

  @Test
  void shouldKeepALockThroughMaintenanceAndGrantItAgainAfterARestore() throws Exception {
    run("cluster init --dir DIR --app orders HOST HOST HOST");
    for (int node = 1; node <= 3; node++) {
      start(node, "--new-cluster");
    }
    awaitAdmin("cluster status --check");

    FencingToken token;
    try (var store = connect("orders", () -> read("orders.password").strip());
        var locks = Locks.on(store);
        var leases = Leases.on(store)) {
      var hold = locks.mutex("deploy").acquire(LONG);
      token = hold.token();
      leases.grant(Duration.ofDays(1)).put("upload", Bytes.utf8("in progress"));

      change("cluster renew --dir DIR");
      addApplication();
      changePassword();
      addNode();

      awaitAdmin("status");
      awaitAdmin("backup DIR/saved");
      assertTrue(hold.held());
      assertEquals(ReleaseOutcome.RELEASED, hold.release());
    }

    restore();
    try (var store = connect("orders", () -> read("orders.password").strip());
        var locks = Locks.on(store)) {
      var hold = locks.mutex("deploy").acquire(Duration.ofSeconds(30));
      assertTrue(hold.token().compareTo(token) > 0);
    }
    awaitAdmin("cluster status --check");
    assertTrue(printed.contains("n4"), printed);
  }

  private void addApplication() throws Exception {
    change("cluster add-app --dir DIR billing");
    try (var store = connect("billing", () -> read("billing.password").strip());
        var locks = Locks.on(store, (LocksOptions options) -> options.bucket("locks-billing"))) {
      assertTrue(locks.mutex("deploy").tryAcquire().isPresent());
    }
  }

  private void changePassword() throws Exception {
    String previous = read("orders.password").strip();
    change("cluster password --dir DIR orders");
    connect("orders", () -> previous).close();
    change("cluster password --dir DIR orders --finish");
    assertThrows(UnauthorisedException.class, () -> connect("orders", () -> previous));
  }

  private void addNode() throws Exception {
    run("cluster add-node --dir DIR HOST:4225");
    String add = "cluster add n4 " + host + ":6225";
    assertTrue(printed.contains(add), printed);
    awaitAdmin(add);
    start(4, "--join=" + printed.strip());
    awaitAdmin("cluster status --check");
  }

  private void restore() throws Exception {
    stop();
    String members = read("n4/holdfast.conf").replaceFirst("(?s).*(nodes \\{[^}]*}).*", "$1");
    for (int node = 1; node <= 4; node++) {
      String config = "n" + node + "/holdfast.conf";
      Files.writeString(
          directory.resolve(config), read(config).replaceFirst("nodes \\{[^}]*}", members));
      Files.move(data(node), data(node).resolveSibling("old"));
    }
    run("restore DIR/saved --data DIR/n1/data");
    start(1, "--new-cluster");
    awaitAdmin("kv ls");
    for (int node = 2; node <= 4; node++) {
      start(node, "--new-cluster");
    }
  }

  /** Runs a command, and waits until every node has reloaded its files without a signal. */
  private void change(String line) throws Exception {
    List<Long> before = List.of(reloads(1), reloads(2), reloads(3));
    run(line);
    for (int node : List.of(1, 2, 3)) {
      Eventually.until(LONG, "a reload after " + line, () -> reloads(node) > before.get(node - 1));
    }
  }

  private long reloads(int node) {
    return read("n" + node + "/data.err")
        .lines()
        .filter(line -> line.contains("Reloaded users"))
        .count();
  }

  private void start(int node, String how) throws IOException {
    // The generated HTTP port is on 127.0.0.1, which other tests share.
    String config = "--config=" + directory.resolve("n" + node + "/holdfast.conf");
    nodes.add(ServerProcess.start(data(node), 4221 + node, config, "--http=0", how));
  }

  private Path data(int node) {
    return directory.resolve("n" + node + "/data");
  }

  private KeyValueStore connect(String user, Supplier<String> password)
      throws InterruptedException {
    return RemoteStore.connect(
        RemoteOptions.to("tls://" + host + ":4222")
            .tls(new ClientTls(directory.resolve("ca.pem"), null, null, false))
            .user(user, password)
            .build());
  }

  private void awaitAdmin(String line) throws Exception {
    String login =
        " -s tls://HOST:4222 --tls-ca DIR/ca.pem --user admin --password-file DIR/admin.password";
    try {
      Eventually.until(LONG, line, () -> exitCode(line + login) == 0);
    } catch (AssertionError e) {
      throw new AssertionError(printed, e);
    }
  }

  private void run(String line) {
    assertEquals(0, exitCode(line), line);
  }

  private int exitCode(String line) {
    PrintStream out = System.out;
    var output = new ByteArrayOutputStream();
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      return InProcessCli.run(
          line.replace("HOST", host).replace("DIR", directory.toString()).split(" ", -1));
    } finally {
      System.setOut(out);
      printed = output.toString(UTF_8);
    }
  }

  private String read(String file) {
    try {
      return Files.readString(directory.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
