package io.holdfast.cli.bench;

import io.holdfast.cli.bench.jnats.NatsTarget;
import io.holdfast.cli.bench.machine.DiskBaseline;
import io.holdfast.cli.bench.report.JsonReport;
import io.holdfast.cli.bench.report.MarkdownReport;
import io.holdfast.cli.bench.report.Report;
import io.holdfast.cli.bench.report.RunConditions;
import io.holdfast.cli.bench.report.TextReport;
import io.holdfast.cli.bench.target.ServerKind;
import io.holdfast.cli.support.DirectoryConverter;
import io.holdfast.cli.support.DurationConverter;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Limits;
import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Benchmarks servers through their standard client libraries. */
@Command(
    name = "bench",
    description = {
      "Benchmark a server: keys through jnats, and locks through Holdfast's client.",
      "Without --url, starts a durable server in a temporary directory and removes it afterwards."
    },
    footer = "%nExits with 1 if any operation failed.")
public final class BenchCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private BenchOptions options;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "Benchmark this running Holdfast or NATS server, using temporary buckets.")
  private @Nullable String url;

  @Option(
      names = "--server-pid",
      paramLabel = "PID",
      description = "Local process ID of the --url server, to report its CPU and memory use.")
  private @Nullable Long serverPid;

  @Option(
      names = "--peers",
      description =
          "Also benchmark etcd, ZooKeeper, Redis and NATS, if installed, in alternating rounds.")
  private boolean peers;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Benchmark local clusters of 3 or 5 nodes. Runs 'start' only if it is named.")
  private int nodes = 1;

  @Option(
      names = "--delay",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "One-way network delay between all clients and servers, up to 100ms (default: none).")
  private Duration delay = Duration.ZERO;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      converter = DirectoryConverter.class,
      defaultValue = "${sys:java.io.tmpdir}",
      description =
          "Existing directory on the disk to use for data (default: the system's"
              + " temporary directory).")
  private Path data = Path.of("");

  @Option(names = "--json", description = "Print JSON, one object for each row and server.")
  private boolean json;

  @Option(names = "--markdown", description = "Print a Markdown table.")
  private boolean markdown;

  @Override
  public Integer call() throws Exception {
    check();
    BenchPlan plan = options.plan(url == null, nodes == 1);
    List<Contender> contenders = new ArrayList<>();
    try (var place = ProcessWorkspace.in(data, "holdfast-bench", delay);
        var disk = new DiskBaseline(place.directory())) {
      try {
        contenders.addAll(contenders(place));
        if (disk.inMemory()) {
          err()
              .println(
                  "holdfast: note: "
                      + data
                      + " is an in-memory file system, where fsync costs nothing; choose"
                      + " a disk with --data");
        }
        Report report = report();
        report.begin(setting(plan, contenders, disk));
        long errors =
            new BenchRun(plan, place, contenders, disk, new Progress(err())).report(report);
        report.end();
        return errors == 0 ? ExitCode.DONE : ExitCode.REFUSED;
      } finally {
        contenders.forEach(Contender::close);
      }
    }
  }

  private void check() {
    if (json && markdown) {
      throw new InvalidArgumentException("--json and --markdown cannot be used together");
    }
    if (nodes != 1 && nodes != 3 && nodes != 5) {
      throw new InvalidArgumentException(
          "--nodes must be 1, 3 or 5, got " + nodes + ": other cluster sizes are not benchmarked");
    }
    if (nodes > 1 && url != null) {
      throw new InvalidArgumentException(
          "--nodes starts a new cluster and --url uses a running server: choose one");
    }
    Limits.check("--delay in milliseconds", delay.toMillis(), 0, 100);
    if (!delay.isZero() && url != null) {
      throw new InvalidArgumentException(
          "--delay applies to servers that the benchmark starts: omit --url");
    }
    if (serverPid != null && url == null) {
      throw new InvalidArgumentException("--server-pid requires --url");
    }
    if (serverPid != null && ProcessHandle.of(serverPid).isEmpty()) {
      throw new InvalidArgumentException(
          "no process " + serverPid + " is running on this machine: check --server-pid");
    }
    if (!Files.isDirectory(data)) {
      throw new InvalidArgumentException(
          data + " is not a directory: set --data to an existing directory");
    }
  }

  private List<Contender> contenders(ProcessWorkspace place) throws Exception {
    List<Contender> contenders = new ArrayList<>();
    if (url == null) {
      contenders.add(Contender.of(new HoldfastServer(), place, nodes));
    } else {
      List<Long> pids = serverPid == null ? List.of() : List.of(serverPid);
      contenders.add(Contender.at(NatsTarget.at(url, pids), place));
    }
    if (peers) {
      for (ServerKind kind : peerKinds()) {
        contenders.add(Contender.of(kind, place, nodes));
      }
    }
    return Collections.unmodifiableList(contenders);
  }

  private List<ServerKind> peerKinds() {
    List<ServerKind> kinds =
        ServiceLoader.load(ServerKind.class).stream().map(ServiceLoader.Provider::get).toList();
    if (kinds.isEmpty()) {
      throw new InvalidArgumentException(
          "the peer adapters are not on the class path: run the benchmark with"
              + " ./holdfast, which builds them for --peers");
    }
    List<ServerKind> here = new ArrayList<>();
    for (ServerKind kind : kinds) {
      Optional<String> missing =
          nodes > 1 && !kind.clusters()
              ? Optional.of("it does not replicate writes to a majority of " + nodes + " nodes")
              : kind.missing();
      missing.ifPresentOrElse(
          why -> err().println("holdfast: " + kind.name() + " is skipped: " + why),
          () -> here.add(kind));
    }
    return here;
  }

  private Report report() {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      return new JsonReport(out);
    }
    return markdown ? new MarkdownReport(out) : new TextReport(out);
  }

  private RunConditions setting(BenchPlan plan, List<Contender> contenders, DiskBaseline disk) {
    return new RunConditions(
        RunConditions.thisMachine()
            + (delay.isZero() ? "" : ", one-way delay " + DurationText.display(delay)),
        disk.fileSystem(),
        contenders.stream().map(one -> one.name() + " (" + one.durability().label() + ")").toList(),
        plan.warmUp(),
        plan.untilSteady(),
        plan.round(),
        plan.rounds(),
        plan.load().valueBytes(),
        plan.load().perSecond());
  }

  private PrintWriter err() {
    return spec.commandLine().getErr();
  }
}
