package io.holdfast.console.internal.inspect;

import io.holdfast.config.internal.binding.SecretKeys;
import io.holdfast.election.internal.partition.PartitionReport;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.QuotaStatus;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.cluster.NodeCredentials;
import io.holdfast.kv.internal.cluster.NodeFinding;
import io.holdfast.kv.internal.cluster.RestartReport;
import io.holdfast.kv.internal.text.Excerpt;
import io.holdfast.locks.internal.inspect.LockTable;
import io.holdfast.schedule.internal.model.JobReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the problems that the console, its gauges and {@code holdfast status} show. The caller
 * supplies whatever its user may read, and names the rest with {@link #skip}. Not thread-safe.
 */
public final class Problems {
  /** How long a lock may be held or awaited before that is reported. */
  public static final Duration LOCK_THRESHOLD = Duration.ofMinutes(10);

  /** Per kind, so that a flood of one kind hides no other. */
  static final int MAX_LISTED = 20;

  private static final int MAX_MESSAGE_LENGTH = 500;

  private static final List<String> FILTERS =
      Stream.of(
              LockTable.FILTERS,
              JobReport.JOB_FILTERS,
              List.of(PartitionReport.PLANS, PartitionReport.NOTES))
          .flatMap(List::stream)
          .toList();

  private final List<Problem> listed = new ArrayList<>();
  private final Map<Problem.Kind, Integer> counts = new EnumMap<>(Problem.Kind.class);
  private final List<String> skipped = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  private @Nullable ClusterStatus nodes;

  /** Checks the leader and the nodes. */
  public void checkNodes(ClusterStatus status) {
    nodes = status;
    ClusterProblems.of(status).forEach(this::add);
  }

  /** Returns whether {@link #checkNodes} found no leader that answers. */
  public boolean lacksLeader() {
    return nodes != null && nodes.leader().isEmpty();
  }

  /** Checks the links between the nodes, and their files on disk. */
  public void checkRestarts(ClusterStatus status, List<RestartReport> reports) {
    RestartProblems.of(status, reports).forEach(this::add);
    RestartProblems.unchecked(reports).forEach(this::skip);
  }

  /** Adds what the nodes have observed themselves. Call after {@link #checkNodes}. */
  public void checkFindings(List<NodeFinding> findings) {
    if (nodes != null) {
      UnreachableLeader.of(nodes, findings).ifPresent(this::replaceNoLeader);
    }
    for (NodeFinding finding : findings) {
      if (finding.kind().equals(NodeFinding.OTHER_CLUSTER)) {
        add(ClusterProblems.ofOtherCluster(finding));
      } else if (finding.kind().equals(NodeFinding.TIME_AHEAD)
          || finding.kind().equals(NodeFinding.RELOAD_PENDING)) {
        notes.add(finding.text());
      }
    }
  }

  /** Adds the servers behind one list of URLs whose stores differ, if there are any. */
  public void checkStores(List<String> conflicting) {
    if (!conflicting.isEmpty()) {
      add(ClusterProblems.ofConflictingStores(conflicting));
    }
  }

  /** Checks the nodes' certificates and users. */
  public void checkCredentials(List<NodeCredentials> nodes, Instant now) {
    CredentialProblems.of(nodes, now).forEach(this::add);
  }

  /** Checks the usage of the quota. A remedy may name the largest of {@code buckets}. */
  public void checkQuota(QuotaStatus status, List<BucketStatus> buckets) {
    QuotaProblems.of(status, buckets).ifPresent(this::add);
  }

  /** Checks the rest of the lock delay of a bucket, or of the store if the name is empty. */
  public void checkLockDelay(String bucket, Duration left) {
    if (!left.isZero()) {
      add(ClusterProblems.ofLockDelay(bucket, left));
    }
  }

  /**
   * Checks the locks, elections, partitions, jobs and configuration of all buckets, with one
   * listing of each bucket that can hold locks or instance reports.
   *
   * @param threshold how long a lock may be held or awaited
   */
  public void checkBuckets(Buckets buckets, Instant now, Duration threshold)
      throws InterruptedException {
    for (BucketConfig bucket : buckets.list()) {
      String name = bucket.name();
      String config = ConfigReport.configOf(name).orElse(null);
      try {
        if (LockLayout.canHoldLocks(bucket)) {
          List<Entry> entries = buckets.entries(name, FILTERS);
          List<JobReport> jobs = JobReport.of(name, entries, now);
          jobs.forEach(job -> JobProblems.of(job, now).forEach(this::add));
          new LockProblems(name, now, threshold, this::add).check(new LockTable(entries), jobs);
          // Last, because it refuses sets that are too large.
          PartitionReport.of(name, entries, now)
              .forEach(set -> PartitionProblems.of(set).forEach(this::add));
        } else if (config != null) {
          ConfigProblems.of(config, buckets).forEach(this::add);
        }
      } catch (UnauthorisedException denied) {
        skip(
            config == null
                ? "bucket '" + name + "': it needs the read right"
                : "configuration '%s': it needs the read right on it and on '%s'"
                    .formatted(config, name));
      } catch (InvalidArgumentException malformed) {
        // What one user has written must not hide the problems of the nodes and the other buckets.
        skip(
            "bucket '%s': %s"
                .formatted(
                    config == null ? name : config,
                    message(String.valueOf(malformed.getMessage()))));
      } catch (NotFoundException deleted) {
        // A deleted bucket has no problems.
      }
    }
  }

  /** Records what could not be checked, and why. */
  public void skip(String whatAndWhy) {
    skipped.add(whatAndWhy);
  }

  private void replaceNoLeader(Problem unreachable) {
    remove(Problem.Kind.NO_LEADER, "");
    remove(Problem.Kind.NODE_DOWN, unreachable.name());
    add(unreachable);
  }

  private void remove(Problem.Kind kind, String name) {
    if (listed.removeIf(each -> each.kind() == kind && each.name().equals(name))) {
      counts.merge(kind, -1, Integer::sum);
    }
  }

  private void add(Problem problem) {
    if (counts.merge(problem.kind(), 1, Integer::sum) <= MAX_LISTED) {
      listed.add(problem);
    }
  }

  /** Returns the first problems of each kind, most urgent first. */
  public List<Problem> list() {
    return listed.stream().sorted(Comparator.comparing(Problem::kind)).toList();
  }

  /** Returns the number of problems of a kind, including those that {@link #list} leaves out. */
  public int count(Problem.Kind kind) {
    return counts.getOrDefault(kind, 0);
  }

  /** Returns the number of problems that {@link #list} leaves out. */
  public int omitted() {
    return counts.values().stream().mapToInt(Integer::intValue).sum() - listed.size();
  }

  /** Returns what an operator should know, although it counts as no problem. */
  public List<String> notes() {
    return List.copyOf(notes);
  }

  /** Returns what could not be checked. */
  public List<String> skipped() {
    return List.copyOf(skipped);
  }

  /** Prepares an application's error message for display: bounded, and without secrets. */
  public static String message(String text) {
    String masked = SecretKeys.mask(text);
    return Excerpt.of(masked, MAX_MESSAGE_LENGTH);
  }
}
