package io.holdfast.console.internal;

import io.holdfast.console.internal.inspect.Problem;
import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.QuotaStatus;
import io.holdfast.kv.internal.cluster.NodeCredentials;
import io.holdfast.kv.internal.cluster.RestartReport;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.QuotaSource;
import io.holdfast.kv.internal.engine.table.StateUsage;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.node.internal.HttpExtension;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The first page: the problems in everything that the user may read. */
record ProblemsView(HttpExtension.Node node) {
  /** Checks the nodes, their credentials, links and files, and the quota. */
  CompletionStage<Problems> ofCluster(CompletionStage<ClusterStatus> status) {
    var credentials = node.credentials().get();
    var restarts = node.restarts().get();
    var findings = node.findings().get();
    return status
        .thenCompose(known ->
            credentials.thenCombine(restarts, (users, links) -> ofCluster(known, users, links)))
        .thenCombine(
            findings,
            (problems, found) -> {
              problems.checkFindings(found);
              return problems;
            });
  }

  private Problems ofCluster(
      ClusterStatus status, List<NodeCredentials> credentials, List<RestartReport> restarts) {
    var problems = new Problems();
    problems.checkCredentials(credentials, Instant.now());
    problems.checkNodes(status);
    problems.checkRestarts(status, restarts);
    checkQuota(problems, node.cluster().isEmpty());
    return problems;
  }

  private void checkQuota(Problems problems, boolean standalone) {
    StoreView view = node.store().view();
    StateUsage usage = view.usage();
    boolean isDefault = view.quotaSource() == QuotaSource.DEFAULT;
    // In a cluster, only the default quota reveals the smallest heap, of which it is a quarter.
    long heap = standalone ? Runtime.getRuntime().maxMemory() : isDefault ? 4 * usage.quota() : 0;
    problems.checkQuota(
        new QuotaStatus(usage.bytes(), usage.quota(), isDefault, heap),
        view.bucketNames().stream()
            .flatMap(name -> Stream.ofNullable(view.bucket(name)))
            .map(BucketView::status)
            .toList());
  }

  /** Starts the list with the cluster's problems, if the user may see them. */
  CompletionStage<Problems> begin(Query query) {
    if (query.mayMonitor()) {
      return ofCluster(node.health().get());
    }
    var problems = new Problems();
    problems.skip("nodes and quota: they need 'monitor: true'");
    return CompletableFuture.completedStage(problems);
  }

  /** Adds the problems of the buckets, on the worker thread. */
  static Problems finish(Problems problems, Query query, Instant now) throws InterruptedException {
    if (!query.mayListAll()) {
      problems.skip("buckets that this user may not read");
    }
    query.checkLockDelays(problems);
    problems.checkBuckets(query, now, Problems.LOCK_THRESHOLD);
    return problems;
  }

  static Bytes json(Problems problems) {
    return JsonBody.of(body -> write(body, problems));
  }

  static void write(JsonBody body, Problems problems) {
    body.objects("problems", problems.list(), ProblemsView::problem)
        .number("omitted", problems.omitted())
        .texts("unchecked", problems.skipped());
  }

  private static void problem(JsonBody row, Problem problem) {
    row.text("kind", problem.kind().id())
        .text("severity", problem.kind().severity())
        .text("bucket", problem.bucket())
        .text("summary", problem.summary())
        .text("remedy", problem.remedy())
        .text("command", problem.command())
        .object("details", route -> problem.details().forEach(route::text));
    Instant since = problem.since();
    if (since != null) {
      row.number("since", since.toEpochMilli());
    }
  }
}
