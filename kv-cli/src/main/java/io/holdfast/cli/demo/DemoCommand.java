package io.holdfast.cli.demo;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.LogLevel;
import io.holdfast.cli.support.ProcessWorkspace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Demonstrates locks, live configuration and jobs with real processes and crashes. */
@Command(
    name = "demo",
    description = {
      "Demonstrate several processes sharing a mutex through a durable server or cluster.",
      "Kills a worker while it holds the mutex, then kills the server (or the cluster's"
          + " leader, twice), and verifies every count and fencing token.",
      "With --config, demonstrates live configuration with 100 services instead.",
      "With --scheduler, runs a job every second across three processes and kills the leader."
    },
    footer = "%nExits with 0 only if every check passes.")
public final class DemoCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--workers",
      paramLabel = "N",
      defaultValue = "4",
      description = "Worker processes, 2 to 16 (default: ${DEFAULT-VALUE}).")
  private int workers;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "250",
      description = "Rounds per worker (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Number of servers: 1, 3 or 5. A cluster's leader is killed twice (default:"
              + " ${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--config",
      description =
          "Demonstrate live configuration: propagation, validation, rollback and starting"
              + " without the server.")
  private boolean config;

  @Option(
      names = "--scheduler",
      description = "Demonstrate job failover. Cannot be used with --workers or --rounds.")
  private boolean scheduler;

  @Option(
      names = "--console",
      description = "Run three nodes with a live workload to explore in the web console.")
  private boolean console;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (workers < 2 || workers > 16 || rounds < 10 || rounds > 100_000) {
      throw new picocli.CommandLine.ParameterException(
          spec.commandLine(), "the demo takes 2 to 16 workers and 10 to 100000 rounds each");
    }
    var given = spec.commandLine().getParseResult();
    if ((config || console) && given.matchedOptions().size() > 1) {
      throw new picocli.CommandLine.ParameterException(
          spec.commandLine(),
          (config ? "--config" : "--console") + " cannot be combined with other options");
    }
    if (scheduler && (given.hasMatchedOption("--workers") || given.hasMatchedOption("--rounds"))) {
      throw new picocli.CommandLine.ParameterException(
          spec.commandLine(), "--scheduler cannot be combined with --workers or --rounds");
    }
    if (nodes != 1 && nodes != 3 && nodes != 5) {
      throw new picocli.CommandLine.ParameterException(
          spec.commandLine(), "the demo takes 1, 3 or 5 nodes, not " + nodes);
    }
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    try (var place = ProcessWorkspace.in(temporary, "holdfast-demo")) {
      boolean passed = false;
      try {
        passed = console ? runConsole(place) : config ? runConfig(place) : run(place);
      } finally {
        if (!passed) {
          keep(place);
        }
      }
      return passed ? ExitCode.DONE : ExitCode.REFUSED;
    }
  }

  private boolean runConsole(ProcessWorkspace place) throws IOException, InterruptedException {
    LogLevel.set("error"); // The workload fails and deadlocks on purpose.
    try (var view = DemoView.on(spec.commandLine().getOut())) {
      view.line("starting 3 durable servers, data in " + place.directory());
      ConsoleDemo.run(place, 3, view);
      return true;
    }
  }

  private boolean runConfig(ProcessWorkspace place) throws IOException, InterruptedException {
    LogLevel.set("error"); // Otherwise 100 services would log the same invalid value.
    try (var view = DemoView.on(spec.commandLine().getOut())) {
      view.line("starting a durable server, data in " + place.directory());
      var server = new DemoServer(place);
      view.line(server.description());
      Map<String, Boolean> checks = new SettingsDemo(place, server, view).run();
      view.checks(checks);
      return !checks.containsValue(false);
    }
  }

  private boolean run(ProcessWorkspace place) throws IOException, InterruptedException {
    try (var view = DemoView.on(spec.commandLine().getOut())) {
      view.line(
          (nodes == 1 ? "starting a durable server" : "starting " + nodes + " durable servers")
              + ", data in "
              + place.directory());
      DemoStore store = nodes == 1 ? new DemoServer(place) : new DemoCluster(place, nodes, false);
      view.line(store.description());
      if (scheduler) {
        var result = new SchedulerRun(place, store.url(), view).run();
        view.checks(result.checks());
        return result.passed();
      }
      DemoResult result = new DemoRun(place, store, workers, rounds, view).run();
      view.result(result);
      return result.passed();
    }
  }

  /** Keeps the files of a failed demo for diagnosis. Ctrl-C does not count as a failure. */
  private void keep(ProcessWorkspace place) throws InterruptedException {
    if (!place.keep()) {
      new CountDownLatch(1).await(); // Blocks until the JVM finishes shutting down.
    }
    spec.commandLine()
        .getErr()
        .println("holdfast: the demo's files and logs are kept in " + place.directory());
  }
}
