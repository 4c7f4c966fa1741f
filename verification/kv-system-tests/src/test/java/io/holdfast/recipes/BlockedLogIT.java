package io.holdfast.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.UnavailableException;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LossReason;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.simulation.support.FaultProxy;
import io.holdfast.support.FaultyLog;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nobody reads the log of a client, or the output of a command. */
@Tag("G29")
@Tag("extended")
@Timeout(120)
class BlockedLogIT {
  private static final Duration WAIT = Duration.ofSeconds(30);

  @TempDir Path directory;
  private final HoldfastNode node = HoldfastNode.builder().memory().listen(0).start();
  private final FaultProxy proxy = new FaultProxy(URI.create(node.url().orElseThrow()).getPort());
  private final List<ProcessHandle> started = new ArrayList<>();

  @AfterEach
  void endEverything() {
    started.forEach(ProcessHandle::destroyForcibly);
    proxy.close();
    node.close();
  }

  @Test
  void shouldReconnectAndReportALoss() throws Exception {
    try (var store = RemoteStore.connect(RemoteOptions.to(proxy.url()).build());
        var locks = Locks.on(store);
        var operator = Locks.on(node.store())) {
      var lost = new CompletableFuture<LossReason>();
      locks.mutex("m").acquire(WAIT).onLost(lost::complete);
      try (var log = FaultyLog.blocked()) {
        proxy.cut();
        Eventually.until(WAIT, "a line blocks", () -> log.lines() > 0);
        assertTrue(locks.mutex("other").acquire(WAIT).held());

        assertTrue(operator.evict("m", operator.holder("m").orElseThrow()));

        assertInstanceOf(LossReason.Forced.class, Eventually.within(WAIT, lost));
      }
    }
  }

  @Test
  void shouldStopTheCommandsOfALostLockAndElectionAndExit() throws Exception {
    Process lock = blocked("lock", "--url", proxy.url(), "--ttl=3s", "m", "--", "sleep", "100");
    Process elect = blocked("elect", "--url", proxy.url(), "--ttl=3s", "e", "--", "sleep", "100");
    var commands = List.of(commandOf(lock), commandOf(elect));

    proxy.refuseConnections();
    proxy.cut();

    Eventually.until(
        WAIT, "the commands stop", () -> commands.stream().noneMatch(ProcessHandle::isAlive));
    proxy.heal();
    elect.toHandle().destroy();
    assertEquals(ExitCode.LOST, Eventually.within(WAIT, lock.onExit()).exitValue());
    assertEquals(143, Eventually.within(WAIT, elect.onExit()).exitValue());
  }

  @Test
  void shouldServeAndKeepItsOutputForALateReader() throws Exception {
    int port;
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Process server = blocked("server", "--data=" + directory, "--port=" + port);
    var options = RemoteOptions.to("nats://127.0.0.1:" + port).build();
    try (var store =
        Eventually.once(WAIT, UnavailableException.class, () -> RemoteStore.connect(options))) {
      assertEquals(1, store.createBucket(BucketConfig.of("b")).put("key", "value"));
    }

    server.toHandle().destroy();

    var out = CompletableFuture.supplyAsync(() -> server.inputReader(UTF_8).lines().toList());
    String log = new String(server.getErrorStream().readAllBytes(), UTF_8).replace("\0", "");
    assertTrue(log.matches("(?s).*Starting Holdfast.*Ready after.*Stopping.*Stopped after.*"), log);
    assertTrue(out.join().get(0).contains("\0listening on"));
  }

  /** Starts a command whose standard output and error are full pipes. */
  private Process blocked(String... arguments) throws IOException {
    String fill =
        "dd if=/dev/zero of=/dev/fd/%d bs=4096 count=1024 oflag=nonblock 3>&2 2>/dev/null; ";
    var command =
        new ArrayList<>(
            List.of("sh", "-c", fill.formatted(1) + fill.formatted(3) + "exec \"$@\"", "sh"));
    command.addAll(ServerProcess.command(arguments));
    Process process = new ProcessBuilder(command).start();
    started.add(process.toHandle());
    return process;
  }

  private ProcessHandle commandOf(Process parent) throws Exception {
    ProcessHandle command =
        Eventually.once(
            WAIT,
            NoSuchElementException.class,
            () ->
                parent
                    .children()
                    .filter(child -> child.info().command().orElse("").endsWith("sleep"))
                    .findAny()
                    .orElseThrow());
    started.add(command);
    return command;
  }
}
