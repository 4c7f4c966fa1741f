package io.holdfast.cli.status;

import io.holdfast.cli.held.StoreBuckets;
import io.holdfast.cli.held.StoreBuckets.Coverage;
import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.DurationConverter;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.config.internal.rollout.InstanceReports;
import io.holdfast.console.internal.inspect.Problem;
import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.internal.ClusterClient;
import io.holdfast.schedule.Jobs;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints the problems that the console's first page shows. */
@Command(
    name = "status",
    description = {
      "List the problems of nodes, locks, elections, partitions, jobs and settings.",
      "Exits with 0 if there is none, 1 if there is one, and 3 without a server or a leader."
    })
public final class StatusCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Option(
      names = "--bucket",
      paramLabel = "BUCKET",
      description = "Check this bucket instead of all. Repeatable.")
  private List<String> buckets = List.of();

  @Option(
      names = "--lock-threshold",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Report locks that are held or awaited for longer (default: 10m).")
  private Duration threshold = Problems.LOCK_THRESHOLD;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    var problems = new Problems();
    boolean available;
    try (var scheduler = ThreadScheduler.create("holdfast-client");
        var cluster = client.anyCluster(scheduler)) {
      var stores = cluster.conflictingStores();
      boolean mayMonitor = checkNodes(cluster, problems);
      checkCredentials(cluster, problems);
      problems.checkStores(Waiting.on(stores));
      available = !problems.lacksLeader();
      if (!available) {
        problems.skip(
            problems.count(Problem.Kind.NO_LEADER) > 0
                ? "quota and buckets: there is no leader"
                : "quota and buckets: this node cannot reach the leader");
      } else if (!Waiting.on(stores).isEmpty()) {
        problems.skip("quota and buckets: the URLs lead to different stores");
      } else {
        try (var store = client.connect(scheduler)) {
          checkQuota(cluster, store, problems);
          StoreBuckets selected = select(store, problems, mayMonitor);
          checkLockDelays(cluster, selected, problems);
          problems.checkBuckets(selected, Instant.now(), threshold);
        } catch (UnavailableException e) {
          if (problems.list().isEmpty()) {
            throw e;
          }
          available = false;
          problems.skip("buckets: " + e.getMessage());
        }
      }
    }
    print(problems, spec.commandLine().getOut());
    if (!available) {
      return ExitCode.UNREACHABLE;
    }
    return problems.list().isEmpty() ? ExitCode.DONE : ExitCode.REFUSED;
  }

  /** Returns false if the user may not read the nodes' status. */
  private static boolean checkNodes(ClusterClient cluster, Problems problems)
      throws InterruptedException {
    try {
      ClusterStatus status = Waiting.on(cluster.health());
      problems.checkNodes(status);
      var findings = cluster.findings();
      problems.checkRestarts(status, Waiting.on(cluster.restartReports()));
      problems.checkFindings(Waiting.on(findings));
      return true;
    } catch (NotFoundException unreported) {
      return true;
    } catch (UnauthorisedException denied) {
      problems.skip("nodes: they need 'monitor: true'");
      return false;
    }
  }

  private static void checkCredentials(ClusterClient cluster, Problems problems)
      throws InterruptedException {
    try {
      problems.checkCredentials(Waiting.on(cluster.credentials()), Instant.now());
    } catch (NotFoundException | UnauthorisedException unreported) {
      // Not a Holdfast node, or the same missing right as for the nodes.
    }
  }

  private static void checkQuota(ClusterClient cluster, KeyValueStore store, Problems problems)
      throws InterruptedException {
    try {
      problems.checkQuota(Waiting.on(cluster.quota()), listable(store));
    } catch (UnauthorisedException denied) {
      problems.skip("quota: it needs the right to run 'holdfast quota'");
    } catch (NotFoundException unsupported) {
      problems.skip("nodes and quota: this server does not report them");
    }
  }

  private static List<BucketStatus> listable(KeyValueStore store) throws InterruptedException {
    try {
      return store.buckets();
    } catch (UnauthorisedException denied) {
      return List.of();
    }
  }

  private StoreBuckets select(KeyValueStore store, Problems problems, boolean mayMonitor)
      throws InterruptedException {
    StoreBuckets selected =
        buckets.isEmpty() ? StoreBuckets.all(store, usualBuckets()) : named(store, problems);
    if (buckets.isEmpty() && selected.coverage() != Coverage.ALL) {
      if (selected.coverage() == Coverage.NONE && !mayMonitor) {
        throw new UnauthorisedException(
            "cannot check anything: this user has neither 'monitor: true' nor the right to list"
                + " buckets; name readable ones with --bucket");
      }
      String checked =
          selected.list().stream().map(BucketConfig::name).collect(Collectors.joining(", "));
      problems.skip(
          (checked.isEmpty() ? "buckets" : "buckets other than " + checked)
              + ": this user may not list them; name them with --bucket");
    }
    return selected;
  }

  private static void checkLockDelays(
      ClusterClient cluster, StoreBuckets selected, Problems problems) throws InterruptedException {
    if (!selected.store().capabilities().ownedKeys()) {
      return;
    }
    checkLockDelay("", cluster.lockDelay(), problems);
    for (BucketConfig bucket : selected.list()) {
      if (LockLayout.canHoldLocks(bucket)) {
        checkLockDelay(bucket.name(), cluster.lockDelay(bucket.name()), problems);
      }
    }
  }

  private static void checkLockDelay(
      String bucket, CompletableFuture<Duration> left, Problems problems)
      throws InterruptedException {
    try {
      problems.checkLockDelay(bucket, Waiting.on(left));
    } catch (UnauthorisedException | NotFoundException unreadable) {
      // The check of the bucket's locks reports a missing right.
    }
  }

  /** Returns the buckets that generated files grant an application. */
  private List<String> usualBuckets() {
    var names = new ArrayList<String>();
    for (String bucket :
        List.of(Locks.BUCKET, Elections.BUCKET, Leases.BUCKET, Partitions.BUCKET, Jobs.BUCKET)) {
      names.addAll(StoreBuckets.usualNames(bucket, client));
    }
    for (String settings : StoreBuckets.usualNames("settings", client)) {
      names.addAll(List.of(settings, InstanceReports.bucketName(settings)));
    }
    return names;
  }

  /** Selects the named buckets with their instance reports. Fails if one cannot be opened. */
  private StoreBuckets named(KeyValueStore store, Problems problems) throws InterruptedException {
    var found = new TreeMap<String, BucketConfig>();
    for (String name : buckets) {
      BucketConfig config;
      try {
        config = store.bucket(name).status().config();
      } catch (NotFoundException e) {
        throw new NotFoundException("bucket '" + name + "' does not exist: check its name", e);
      }
      found.put(name, config);
      String reports = InstanceReports.bucketName(name);
      try {
        if (!LockLayout.isCreatedByClient(config)) {
          found.put(reports, store.bucket(reports).status().config());
        }
      } catch (UnauthorisedException denied) {
        problems.skip("bucket '" + reports + "': it needs the read right");
      } catch (NotFoundException noInstances) {
        // Most buckets hold no configuration.
      }
    }
    return new StoreBuckets(store, List.copyOf(found.values()), Coverage.SOME);
  }

  private void print(Problems problems, PrintWriter out) {
    List<Problem> listed = problems.list();
    if (json) {
      out.println(
          Json.line(
              Fields.of("problems", listed.stream().map(StatusCommand::fields).toList())
                  .and("omitted", problems.omitted())
                  .and("unchecked", problems.skipped())
                  .and("notes", problems.notes())));
    } else {
      for (Problem problem : listed) {
        String where = problem.bucket().isEmpty() ? "" : " (bucket " + problem.bucket() + ")";
        Instant since = problem.since();
        String when = since == null ? "" : ", since " + since.truncatedTo(ChronoUnit.SECONDS);
        out.println(
            TerminalText.line(problem.kind().severity() + ": " + problem.summary() + where + when));
        out.println(TerminalText.line("  " + problem.remedy() + ": " + problem.command()));
      }
      if (problems.omitted() > 0) {
        out.println(problems.omitted() + " more problems of these kinds are not shown");
      } else if (listed.isEmpty()) {
        out.println(
            problems.skipped().isEmpty()
                ? "no problems"
                : "no problems in the parts that were checked");
      }
      problems.skipped().forEach(what -> out.println(TerminalText.line("not checked: " + what)));
      problems.notes().forEach(note -> out.println(TerminalText.line("note: " + note)));
    }
    out.flush();
  }

  private static Map<String, Object> fields(Problem problem) {
    var fields =
        Fields.of("kind", problem.kind().id())
            .and("severity", problem.kind().severity())
            .and("bucket", problem.bucket())
            .and("name", problem.name())
            .and("summary", problem.summary())
            .and("remedy", problem.remedy())
            .and("command", problem.command());
    Instant since = problem.since();
    return since == null ? fields : fields.and("since", since.toString());
  }
}
