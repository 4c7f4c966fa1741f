package io.holdfast.cli.agent;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.DurationConverter;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.GuardedOutput;
import io.holdfast.cli.support.Halt;
import io.holdfast.cli.support.HeapMonitor;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.Limits;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.net.server.internal.connection.ListenAddress;
import io.holdfast.net.server.internal.http.HttpEndpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs an {@link Agent} until the process is signalled. */
@Command(
    name = "agent",
    description = "Serve locks, elections, groups and settings to local programs over HTTP.",
    footer = {
      "%nA caller acquires a lock, renews it within its TTL, and releases it:",
      "  curl -X POST 'http://127.0.0.1:4280/v1/acquire/locks/deploy?id=ID'",
      "  curl -X POST http://127.0.0.1:4280/v1/renew/ID",
      "  curl -X POST http://127.0.0.1:4280/v1/release/ID"
    })
public final class AgentCommand implements Callable<Integer> {
  /** An agent survives a short burst, because its clients restart after an error. */
  private static final Duration FULL_HEAP_GRACE = Duration.ofSeconds(10);

  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description = "Loopback address to listen on (default: ${DEFAULT-VALUE}).")
  private String host = "127.0.0.1";

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Port to listen on, or 0 for any free port (default: ${DEFAULT-VALUE}).")
  private int port = 4280;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      defaultValue = "10s",
      description =
          "How long others wait if a caller or the agent dies, unless the caller sets it (default: ${DEFAULT-VALUE}).")
  private Duration ttl = Duration.ofSeconds(10);

  @Option(
      names = "--bucket",
      paramLabel = "BUCKET",
      description = "Bucket for locks and semaphores (default: ${DEFAULT-VALUE}).")
  private String bucket = Locks.BUCKET;

  @Option(
      names = "--settings",
      paramLabel = "BUCKET",
      split = ",",
      description =
          "Serve the settings of this bucket to every local process; may be repeated (default: none if the agent has a login, otherwise all).")
  private List<String> settings = List.of();

  @Option(names = "--json", description = "Print the address as JSON.")
  private boolean json;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Limits.check("--ttl", ttl, Duration.ofMillis(100), Duration.ofDays(1));
    ListenAddress address = address();
    settings.forEach(Names::checkBucket);
    // Without a login, a caller could read the same from the server itself.
    Predicate<String> served =
        settings.isEmpty() && !client.hasLogin() ? any -> true : settings::contains;
    var signalled = new CompletableFuture<Void>();
    var stopped = new CompletableFuture<Void>();
    try (var scheduler = ThreadScheduler.create("holdfast-agent")) {
      var options =
          LocksOptions.on(scheduler)
              .owner("agent-" + ProcessHandle.current().pid())
              .bucket(bucket)
              .leaseTtl(ttl);
      try (var store = client.connectInBackground(scheduler);
          var agent = new Agent(store, options, served)) {
        Runnable stop =
            () -> {
              signalled.complete(null);
              stopped.join();
              GuardedOutput.drain();
            };
        String url = listen(agent, address);
        var halt = new Halt("watch less data");
        halt.prepare();
        HeapMonitor.start(halt, FULL_HEAP_GRACE, agent.memoryRelief());
        Runtime.getRuntime().addShutdownHook(new Thread(stop, "holdfast-shutdown"));
        spec.commandLine()
            .getOut()
            .println(json ? Json.line(Map.of("url", url)) : "listening on " + url);
        signalled.join();
      }
    } finally {
      stopped.complete(null);
    }
    return ExitCode.DONE;
  }

  /** A port that is in use is a local fault, not an unreachable server. */
  private static String listen(Agent agent, ListenAddress address) throws IOException {
    try {
      return agent.listen(address);
    } catch (UnavailableException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private ListenAddress address() throws UnknownHostException {
    if (port < 0 || port > 65_535) {
      throw new InvalidArgumentException("--port must be 0 to 65535, got " + port);
    }
    if (!Agent.isLoopback(host)) {
      throw new InvalidArgumentException(
          "--host '%s' is not a loopback address: the agent has no authentication, so use 127.0.0.1 or ::1"
              .formatted(host));
    }
    return HttpEndpoint.listenAddress(InetAddress.getByName(host), port);
  }
}
