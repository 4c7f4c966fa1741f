package io.holdfast.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.cli.InProcessCli;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.Eventually;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests starting and stopping a trial cluster. */
@Timeout(value = 240, unit = TimeUnit.SECONDS)
@Tag("soak")
class LocalClusterIT {
  private static final Duration LONG = Duration.ofSeconds(30);

  @TempDir Path temporary = Path.of("");
  private Path directory = Path.of("");
  private final PrintStream realOut = System.out;
  private final PrintStream realErr = System.err;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @BeforeEach
  void listen() {
    directory = temporary.resolve("trial");
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void endAll() throws Exception {
    System.setOut(realOut);
    System.setErr(realErr);
    for (String node : List.of("n1", "n2", "n3")) {
      if (Files.exists(pidFile(node))) {
        ProcessHandle.of(pid(node)).ifPresent(ProcessHandle::destroyForcibly);
      }
    }
  }

  private Path pidFile(String node) {
    return directory.resolve(node + ".pid");
  }

  private long pid(String node) throws IOException {
    return Long.parseLong(Files.readString(pidFile(node)).split(" ", -1)[0]);
  }

  /** Runs {@code holdfast cluster} in this process; what it printed is in {@link #out}. */
  private int cluster(String... words) {
    var all = new ArrayList<>(List.of("cluster"));
    all.addAll(List.of(words));
    if (!all.contains("--dir")) {
      all.addAll(List.of("--dir", directory.toString()));
    }
    return holdfast(all.toArray(String[]::new));
  }

  private int holdfast(String... words) {
    out.reset();
    err.reset();
    return InProcessCli.run(words);
  }

  private void done(String... words) {
    assertEquals(ExitCode.DONE, cluster(words), this::errors);
  }

  private void refused(int code, String message, String... words) {
    assertEquals(code, cluster(words), () -> shown() + errors());
    assertTrue(errors().contains(message), this::errors);
  }

  private String shown() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private String errors() {
    return err.toString(StandardCharsets.UTF_8);
  }

  /**
   * Runs in its own process, whose output must close when it exits, although the nodes keep
   * running.
   */
  private Map<String, String> start() throws Exception {
    // Three JVMs begin at once, on a machine that may be busy.
    String[] words = {
      "cluster", "start", "--port", "0", "--wait", "120s", "--dir", directory.toString(), "--json"
    };
    Process command =
        new ProcessBuilder(ServerProcess.command(words)).redirectErrorStream(true).start();
    String said = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(ExitCode.DONE, command.waitFor(), said);
    var urls = new TreeMap<String, String>();
    for (String line : said.lines().toList()) {
      var fields = JSON.std.mapFrom(line);
      urls.put(String.valueOf(fields.get("node")), String.valueOf(fields.get("url")));
    }
    assertEquals(List.of("n1", "n2", "n3"), List.copyOf(urls.keySet()), said);
    return urls;
  }

  private static String url(Map<String, String> urls, String node) {
    return Objects.requireNonNull(urls.get(node));
  }

  private void put(String url, String key) throws Exception {
    // The leader may just have stopped.
    Eventually.until(
        LONG, "put " + key, () -> holdfast("kv", "put", "b", key, "v", "--url", url) == 0);
  }

  private void check(String url, String... keys) {
    for (String key : keys) {
      assertEquals(ExitCode.DONE, holdfast("kv", "get", "b", key, "--url", url), this::errors);
    }
  }

  @Test
  void shouldStartKillRestartAndStopNodes() throws Exception {
    var urls = start();
    assertEquals(ExitCode.DONE, holdfast("kv", "add", "b", "--url", url(urls, "n1")), this::errors);
    put(url(urls, "n1"), "three");
    refused(ExitCode.REFUSED, "is already running (n1, n2, n3)", "start");

    long before = pid("n2");
    done("kill", "n2");
    assertEquals("n2 killed", shown().strip());
    assertFalse(ProcessHandle.of(before).filter(LocalClusterIT::runs).isPresent());
    refused(ExitCode.UNREACHABLE, "n2 is not running", "kill", "n2");
    put(url(urls, "n3"), "two");
    done("restart", "n2");
    assertTrue(shown().startsWith("n2 is ready at " + url(urls, "n2")), shown());
    check(url(urls, "n2"), "three", "two");

    var old = List.of(pid("n1"), pid("n2"), pid("n3"));
    done("restart");
    assertEquals(3, shown().lines().count(), shown());
    assertTrue(Stream.of(pid("n1"), pid("n2"), pid("n3")).noneMatch(old::contains), old.toString());
    check(url(urls, "n1"), "three", "two");

    done("stop", "n1");
    assertEquals("n1 stopped", shown().strip());
    var left = List.of(pid("n2"), pid("n3"));
    done("stop");
    assertEquals(List.of("n2 stopped", "n3 stopped"), shown().lines().toList());
    assertTrue(
        left.stream().flatMap(p -> ProcessHandle.of(p).stream()).noneMatch(LocalClusterIT::runs));
    done("stop");
    assertEquals("", shown());

    takePort(url(urls, "n3"));
    assertEquals(urls, start());
    check(url(urls, "n3"), "three", "two");
  }

  /** This includes nodes that are already running, because none can serve without the others. */
  @Test
  void shouldStartOnlyStoppedNodes() throws Exception {
    var urls = start();
    done("stop");

    done("restart");
    assertEquals(3, shown().lines().count(), shown());

    done("stop", "n1", "n3");
    long left = pid("n2");
    done("start");
    assertEquals(left, pid("n2"));
    assertEquals(ExitCode.DONE, holdfast("kv", "add", "b", "--url", url(urls, "n3")), this::errors);
  }

  private static boolean runs(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }

  /** No node starts while another process uses one of the ports. */
  private void takePort(String url) throws IOException {
    int port = Integer.parseInt(url.substring(url.lastIndexOf(':') + 1));
    try (var taken =
        new ServerSocket(port, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
      refused(
          ExitCode.LOCAL_FAULT,
          "cannot listen for clients of n3 on 127.0.0.1:" + taken.getLocalPort(),
          "start");
    }
    assertFalse(Files.exists(pidFile("n1")));
  }

  @Test
  void shouldReportWhyANodeFailedToStartAndStopTheOthers() throws Exception {
    start();
    done("stop");
    remove(directory.resolve("n2"));

    refused(ExitCode.LOCAL_FAULT, "n2 exited during startup: ", "start");

    assertTrue(errors().contains("could vote twice"), errors());
    for (String node : List.of("n1", "n2", "n3")) {
      assertFalse(Files.exists(pidFile(node)), node);
    }
  }

  private static void remove(Path tree) throws IOException {
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  @Test
  void shouldRejectInvalidDirectoriesAndArguments() throws Exception {
    refused(ExitCode.USAGE, "there is no cluster in ", "stop");
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("thesis.txt"), "mine");
    refused(ExitCode.USAGE, "has other files in it", "start", "--port", "0");
    assertEquals(List.of("thesis.txt"), names(directory));
    Files.delete(directory.resolve("thesis.txt"));
    Files.writeString(
        directory.resolve("cluster.json"),
        "{\"begun\":true,\"nodes\":[{\"name\":\"n1\",\"clients\":4222,\"peers\":6222,\"pages\":8222}]}");

    refused(ExitCode.USAGE, "there is no node 'n9' in ", "restart", "n9");
    assertTrue(errors().contains("it has n1"), errors());
    refused(ExitCode.USAGE, "has 1 nodes, not 3", "start", "--local", "3");
    refused(ExitCode.USAGE, "is on port 4222, not 4333", "start", "--port", "4333");
    Files.writeString(directory.resolve("cluster.json"), "{}");
    refused(ExitCode.USAGE, "is not a valid file from 'holdfast cluster start'", "start");
  }

  private static List<String> names(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }
}
