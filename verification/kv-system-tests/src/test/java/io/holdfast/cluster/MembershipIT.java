package io.holdfast.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.InProcessCli;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import io.nats.client.Connection;
import io.nats.client.KeyValue;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests membership changes of server processes through the commands. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("G32")
@Tag("extended")
class MembershipIT {
  private static final Duration LONG = Duration.ofSeconds(40);
  private static final int KEYS = 200;

  @TempDir Path directory = Path.of("");
  private final Map<String, String> peers = new HashMap<>();
  private final Map<String, Integer> ports = new HashMap<>();
  private final Map<String, ServerProcess> servers = new HashMap<>();
  private final List<Connection> connections = new ArrayList<>();
  private String host = "";

  @BeforeEach
  void findPorts() throws Exception {
    OwnAddress own = OwnAddress.choose();
    host = own.host();
    var free = own.free(6).iterator();
    for (String name : List.of("n1", "n2", "n3")) {
      peers.put(name, host + ":" + free.next().getPort());
      ports.put(name, free.next().getPort());
    }
  }

  @AfterEach
  void stop() throws Exception {
    for (Connection each : connections) {
      each.close();
    }
    for (ServerProcess server : servers.values()) {
      server.close();
    }
  }

  private void start(String name, Path data, String... more) throws Exception {
    var options = new ArrayList<>(List.of("--host", host, "--node", name));
    options.addAll(List.of(more));
    servers.put(
        name,
        ServerProcess.start(
            data, Objects.requireNonNull(ports.get(name)), options.toArray(String[]::new)));
  }

  private void start(String name, String... more) throws Exception {
    start(name, directory.resolve(name), more);
  }

  /** Waits for a server to exit by itself, whether or not it has served. */
  private int endOf(String name, String... more) throws Exception {
    try {
      start(name, more);
    } catch (ServerProcess.DidNotStartException soon) {
      return soon.status();
    }
    return server(name).awaitEnd(LONG);
  }

  private ServerProcess server(String name) {
    return Objects.requireNonNull(servers.get(name));
  }

  private String peer(String name) {
    return name + "=" + peers.get(name);
  }

  /** What a command printed, and how it ended. */
  private record Ran(int status, String output) {}

  /** Runs in this process, so that polling the cluster does not start many JVMs. */
  private static Ran holdfast(String... arguments) {
    PrintStream realOut = System.out;
    var output = new ByteArrayOutputStream();
    System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
    try {
      int status = InProcessCli.run(arguments);
      return new Ran(status, output.toString(StandardCharsets.UTF_8).strip());
    } finally {
      System.setOut(realOut);
    }
  }

  private Ran cluster(String at, String... arguments) {
    var words = new ArrayList<>(List.of("cluster"));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--url", server(at).url()));
    return holdfast(words.toArray(String[]::new));
  }

  /** Retries until the command succeeds, because a leader may have to be elected first. */
  private String done(String at, String... arguments) throws Exception {
    var last = new ArrayList<Ran>();
    Eventually.until(
        LONG,
        String.join(" ", arguments),
        () -> {
          last.add(cluster(at, arguments));
          return last.get(last.size() - 1).status() == ExitCode.DONE;
        });
    return last.get(last.size() - 1).output();
  }

  private void untilVoters(String at, int voters) throws Exception {
    Eventually.until(
        LONG,
        voters + " voters",
        () -> {
          Ran ran = cluster(at, "status");
          return ran.status() == 0
              && ran.output().contains(" leader ")
              && ran.output().lines().skip(1).count() == voters
              && !ran.output().contains(" joining ")
              && !ran.output().contains(" leaving ");
        });
  }

  private Connection connect(ServerProcess... to) throws Exception {
    Connection made =
        Nats.connect(
            Options.builder()
                .servers(List.of(to).stream().map(ServerProcess::url).toArray(String[]::new))
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(50))
                .connectionTimeout(Duration.ofSeconds(2))
                .build());
    connections.add(made);
    return made;
  }

  /** Waits for an answer, because a leader may have to be elected first. */
  private static KeyValue bucket(Connection client) throws Exception {
    return Eventually.once(LONG, IOException.class, () -> client.keyValue("B"));
  }

  private static void put(KeyValue kv, String prefix) throws Exception {
    for (int i = 0; i < KEYS; i++) {
      String key = prefix + i;
      Eventually.until(LONG, "put " + key, () -> put(kv, key, "v"));
    }
  }

  private static boolean put(KeyValue kv, String key, String value) {
    try {
      kv.put(key, value);
      return true;
    } catch (IOException | io.nats.client.JetStreamApiException electing) {
      return false;
    }
  }

  private void check(ServerProcess at, String... prefixes) throws Exception {
    KeyValue kv = bucket(connect(at));
    for (String prefix : prefixes) {
      for (int i = 0; i < KEYS; i++) {
        KeyValueEntry found = kv.get(prefix + i);
        assertNotNull(found, prefix + i + " was acknowledged and is gone");
      }
    }
  }

  @Test
  void shouldConvertAStandaloneServerIntoTheFirstClusterNode() throws Exception {
    try (ServerProcess alone = ServerProcess.start(directory.resolve("n1"), 0)) {
      Connection client = connect(alone);
      client.keyValueManagement().create(KeyValueConfiguration.builder().name("B").build());
      put(client.keyValue("B"), "alone");
    }
    start("n1", "--cluster", peer("n1"));

    String second = done("n1", "add", "n2", Objects.requireNonNull(peers.get("n2")));
    String third = done("n1", "add", "n3", Objects.requireNonNull(peers.get("n3")));
    start("n2", "--join", second);
    start("n3", "--join", third);

    untilVoters("n2", 3);
    KeyValue kv = bucket(connect(server("n2"), server("n3")));
    put(kv, "three");
    server("n1").kill();
    put(kv, "two");
    check(server("n2"), "alone", "three", "two");
    check(server("n3"), "alone", "three", "two");
    // Later starts use the same arguments.
    start("n1", "--cluster", peer("n1"));
    server("n2").close();
    start("n2", "--join", second);
    untilVoters("n1", 3);
    check(server("n1"), "alone", "three", "two");
  }

  @Test
  void shouldReplaceAWipedNodeOnlyWithAnUnusedJoinToken() throws Exception {
    String all = String.join(",", peer("n1"), peer("n2"), peer("n3"));
    for (String name : List.of("n1", "n2", "n3")) {
      start(name, "--cluster", all, "--new-cluster");
    }
    untilVoters("n1", 3);
    Connection client = connect(server("n1"), server("n3"));
    client.keyValueManagement().create(KeyValueConfiguration.builder().name("B").build());
    KeyValue kv = client.keyValue("B");
    put(kv, "before");
    server("n2").kill();
    put(kv, "without");
    Path lost = directory.resolve("lost");
    Files.move(directory.resolve("n2"), lost);
    // It must not rejoin as if nothing had happened.
    var empty =
        assertThrows(ServerProcess.DidNotStartException.class, () -> start("n2", "--cluster", all));
    assertEquals(ExitCode.USAGE, empty.status(), empty.getMessage());
    // This also holds if its script still has the arguments of the first start.
    assertEquals(ExitCode.LOCAL_FAULT, endOf("n2", "--cluster", all, "--new-cluster"));
    String why = Files.readString(directory.resolve("n2.err"));
    assertTrue(why.contains("run 'holdfast cluster heal'"), why);
    Files.move(directory.resolve("n2"), directory.resolve("begun-anew"));

    String token = done("n1", "heal", "n2");
    start("n2", "--join", token);
    untilVoters("n3", 3);
    put(kv, "after");
    check(server("n2"), "before", "without", "after");

    server("n2").close();
    var wiped =
        assertThrows(
            ServerProcess.DidNotStartException.class,
            () -> start("n2", directory.resolve("wiped"), "--join", token));
    assertTrue(
        String.valueOf(wiped.getMessage()).contains("another directory has joined"),
        wiped.getMessage());
    start("n2", "--cluster", all);
    untilVoters("n2", 3);
  }
}
