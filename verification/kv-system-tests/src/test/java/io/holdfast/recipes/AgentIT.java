package io.holdfast.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.FencingToken;
import io.holdfast.locks.Locks;
import io.holdfast.node.HoldfastNode;
import io.holdfast.support.ClusterProcesses;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import io.holdfast.testkit.internal.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of {@code docs/guide/agent.md} against agent processes. */
@Tag("extended")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class AgentIT {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final String DOCUMENTED_ADDRESS = "127.0.0.1:4280";
  private static final int INCREMENTS = 20;
  private static final String TOKEN = "\\d{19}\\.\\d{19}";

  @TempDir Path directory;
  private final List<Process> processes = new ArrayList<>();

  @BeforeEach
  void requireTools() {
    for (String tool : List.of("curl", "python3", "go", "node")) {
      assumeTrue(
          Stream.of(System.getenv("PATH").split(File.pathSeparator))
              .anyMatch(each -> Files.isExecutable(Path.of(each, tool))),
          tool + " is not installed");
    }
  }

  @AfterEach
  void killProcesses() {
    processes.forEach(AgentIT::kill);
  }

  @Test
  void shouldRunTheDocumentedExamples() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      var address = freeAddress();
      Process agent = agent(node.url().orElseThrow(), address);
      Files.writeString(directory.resolve("example.py"), sample("example.py", address));
      Files.writeString(directory.resolve("example.go"), sample("example.go", address));
      Files.writeString(directory.resolve("lock.mjs"), sample("lock.mjs", address));
      Files.writeString(directory.resolve("example.mjs"), sample("example.mjs", address));

      String hold = "\\{\"id\":.*\"token\":\"" + TOKEN + "\",.*";
      assertLinesMatch(
          List.of(hold, hold, "{\"released\":true}"), run("sh", "-c", example("sh", address)));
      assertLinesMatch(List.of("deploying with token " + TOKEN), run("node", "example.mjs"));
      assertLinesMatch(
          List.of(
              "\\{\"event\":\"granted\",\"token\":\"" + TOKEN + "\",\"safe_ms\":\\d+,.*",
              "\\{\"event\":\"heartbeat\",.*,\"deadline_ms\":\\d+}"),
          run("sh", "-c", example("sh", "/v1/locks/", address)));
      assertLinesMatch(List.of("deploying with token " + TOKEN), run("python3", "example.py"));
      assertLinesMatch(List.of("deploying with token " + TOKEN), run("go", "run", "example.go"));

      assertEquals(ExitCode.LOCAL_FAULT, startAgent(node.url().orElseThrow(), address).waitFor());
      agent.destroy();
      assertTrue(agent.waitFor(LONG.toSeconds(), TimeUnit.SECONDS));
      assertEquals(List.of(), node.store().bucket(Locks.BUCKET).keys(">").items());
    }
  }

  @Test
  void shouldStartNoWorkInAnExampleWhoseGrantHasExpired() throws Exception {
    byte[] expired =
        "{\"token\":\"1\",\"receipt\":\"r\",\"deadline_ms\":0,\"released\":false}".getBytes(UTF_8);
    var agent = HttpServer.create(freeAddress(), 0);
    agent.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, expired.length);
          exchange.getResponseBody().write(expired);
          exchange.close();
        });
    agent.start();
    try {
      for (String file : List.of("example.py", "example.go", "lock.mjs", "example.mjs")) {
        Files.writeString(directory.resolve(file), sample(file, agent.getAddress()));
      }
      for (Process example :
          List.of(
              start("python3", "example.py"),
              start("go", "run", "example.go"),
              start("node", "example.mjs"))) {
        assertEquals(List.of(), example.inputReader().lines().toList());
        assertEquals(1, example.waitFor());
      }
    } finally {
      agent.stop(0);
    }
  }

  @Test
  void shouldStartBeforeItsServer() throws Exception {
    var addresses = OwnAddress.choose().free(2);
    InetSocketAddress server = addresses.get(1);
    agent("nats://" + server.getHostString() + ":" + server.getPort(), addresses.get(0));
    String health =
        "http://"
            + addresses.get(0).getHostString()
            + ":"
            + addresses.get(0).getPort()
            + "/v1/health";
    Callable<List<String>> status =
        () -> run("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", health);
    assertEquals(List.of("503"), status.call());

    start(
        ServerProcess.command(
                "server",
                "--memory",
                "--host",
                server.getHostString(),
                "--port",
                Integer.toString(server.getPort()))
            .toArray(String[]::new));

    Eventually.until(LONG, "a healthy agent", () -> status.call().equals(List.of("200")));
  }

  @Test
  void shouldStopClientsOfAHungAgentBeforeTheirLocksAreGrantedToOthers() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start();
        var locks = Locks.on(node.store())) {
      var address = freeAddress();
      buildWorkers(address, address);
      Process agent = agent(node.url().orElseThrow(), address);
      var callers =
          List.of(start("python3", "worker.py"), start(goWorker()), start("node", "worker.mjs"));
      for (Process caller : callers) {
        assertEquals("held", caller.inputReader().readLine());
      }

      run("kill", "-STOP", Long.toString(agent.pid()));
      locks.multiLock("python", "go", "node").acquire(LONG);

      for (Process caller : callers) {
        assertTrue(caller.inputReader().ready(), "the caller is still working");
        assertEquals("stopped", caller.inputReader().readLine());
      }
      for (Process caller : callers) {
        assertEquals(1, caller.waitFor(), "a loss must be an error");
      }
    }
  }

  @Test
  @Tag("soak")
  void shouldLoseNoUpdateWhenCallersAreFrozenAndKilled() throws Exception {
    var addresses = OwnAddress.choose().free(2);
    buildWorkers(addresses.get(0), addresses.get(1));
    try (var cluster = ClusterProcesses.start(directory);
        var counter = new HttpCounter()) {
      cluster.awaitReady();
      String urls =
          ClusterProcesses.NODES.stream()
              .map(name -> cluster.server(name).url())
              .collect(Collectors.joining(","));
      agent(urls, addresses.get(0));
      Process goAgent = agent(urls, addresses.get(1));
      Process python = start("python3", "worker.py", counter.address());
      Process node = start("node", "worker.mjs", counter.address());
      start(goWorker(), counter.address());
      var javaWorker =
          ChildJvm.with("-XX:TieredStopAtLevel=1")
              .process(HttpCounter.Worker.class, urls, counter.address());
      start(javaWorker.command().toArray(String[]::new));
      awaitProgress(counter);

      var orphans = new ArrayList<ProcessHandle>();
      try {
        awaitHandOver(
            counter,
            "python",
            () -> {
              python.descendants().forEach(orphans::add);
              python.destroyForcibly();
            });
        assertEquals(1, orphans.size(), "the caller had no forked pool");
      } finally {
        orphans.forEach(ProcessHandle::destroyForcibly);
      }
      start("python3", "worker.py", counter.address());
      awaitProgress(counter);

      awaitHandOver(counter, "node", () -> signal("STOP", node));
      signal("CONT", node);
      awaitProgress(counter);

      awaitHandOver(counter, "go", () -> kill(goAgent));
      agent(urls, addresses.get(1));
      awaitProgress(counter);

      var leader = ProcessHandle.of(cluster.server(cluster.leader(1)).pid()).orElseThrow();
      counter.whileHeldBy("python", leader::destroyForcibly).get();
      awaitProgress(counter);

      var totals = counter.totals();
      System.out.println(totals);
      assertEquals(totals.writes().values().stream().mapToInt(n -> n).sum(), totals.value());
      // Only the frozen caller can have missed its deadline, and the fence has then stopped it.
      assertEquals(
          List.of(),
          totals.rejected().stream().filter(path -> !path.startsWith("/write/node/")).toList(),
          "a worker overlapped with the next holder");
    }
  }

  /** Injects a fault into a holder, and waits until another has the lock. */
  private static void awaitHandOver(HttpCounter counter, String worker, Runnable fault)
      throws Exception {
    var token = new AtomicReference<FencingToken>();
    counter
        .whileHeldBy(
            worker,
            () -> {
              token.set(counter.highestToken());
              fault.run();
            })
        .get();
    long start = System.nanoTime();
    Eventually.until(LONG, "the next holder", () -> counter.highestToken().isAfter(token.get()));
    System.out.println(
        "After a fault in "
            + worker
            + ", the lock passed on in "
            + Duration.ofNanos(System.nanoTime() - start).toMillis()
            + " ms");
  }

  private void signal(String name, Process process) {
    assertDoesNotThrow(() -> run("kill", "-" + name, Long.toString(process.pid())));
  }

  private static void awaitProgress(HttpCounter counter) throws Exception {
    var before = counter.totals().writes();
    for (String worker : List.of("python", "node", "go", "java")) {
      Eventually.until(
          LONG,
          INCREMENTS + " more increments by " + worker,
          () ->
              counter.totals().writes().getOrDefault(worker, 0)
                  >= before.getOrDefault(worker, 0) + INCREMENTS);
    }
  }

  private static InetSocketAddress freeAddress() throws IOException {
    return OwnAddress.choose().free(1).get(0);
  }

  /** Returns the page's code in {@code language} that calls the agent. */
  private static String example(String language, InetSocketAddress agent) throws IOException {
    return example(language, "acquire/locks/", agent);
  }

  private static String example(String language, String route, InetSocketAddress agent)
      throws IOException {
    String pages =
        Files.readString(Path.of("../../docs/guide/agent.md"))
            + Files.readString(Path.of("../../docs/reference/agent.md"));
    return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
        .matcher(pages)
        .results()
        .map(block -> block.group(1))
        .filter(code -> code.contains(route))
        .findFirst()
        .orElseThrow()
        .replace(DOCUMENTED_ADDRESS, agent.getHostString() + ":" + agent.getPort());
  }

  private static String sample(String file, InetSocketAddress agent) throws IOException {
    return Files.readString(Path.of("../../samples/src/agent", file))
        .replace(DOCUMENTED_ADDRESS, agent.getHostString() + ":" + agent.getPort());
  }

  private void buildWorkers(InetSocketAddress pythonAgent, InetSocketAddress goAgent)
      throws Exception {
    for (String file : List.of("worker.py", "worker.go", "worker.mjs")) {
      Files.copy(Path.of("src", "test", "resources", "agent", file), directory.resolve(file));
    }
    Files.writeString(directory.resolve("example.py"), sample("example.py", pythonAgent));
    Files.writeString(
        directory.resolve("example.go"),
        sample("example.go", goAgent).replace("func main()", "func example()"));
    Files.writeString(directory.resolve("lock.mjs"), sample("lock.mjs", pythonAgent));
    run("go", "build", "-o", goWorker(), "worker.go", "example.go");
  }

  private String goWorker() {
    return directory.resolve("go-worker").toString();
  }

  private Process agent(String url, InetSocketAddress address) throws IOException {
    Process agent = startAgent(url, address);
    assertEquals(
        "listening on http://" + address.getHostString() + ":" + address.getPort(),
        agent.inputReader().readLine());
    return agent;
  }

  private Process startAgent(String url, InetSocketAddress address) throws IOException {
    String port = Integer.toString(address.getPort());
    return start(
        ServerProcess.command(
                "agent", "--url", url, "--host", address.getHostString(), "--port", port)
            .toArray(String[]::new));
  }

  private Process start(String... command) throws IOException {
    var builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().put("no_proxy", "*");
    Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    processes.add(process);
    return process;
  }

  private List<String> run(String... command) throws Exception {
    Process process = start(command);
    List<String> output = process.inputReader().lines().toList();
    assertEquals(0, process.waitFor(), String.join(" ", command));
    return output;
  }

  private static void kill(Process process) {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
