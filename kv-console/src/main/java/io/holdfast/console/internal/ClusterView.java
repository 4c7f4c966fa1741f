package io.holdfast.console.internal;

import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.internal.engine.table.StateUsage;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.node.internal.HttpExtension;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/** The members, quota and traffic. Needs no leader, so it also works during an outage. */
record ClusterView(HttpExtension.Node node, TrafficHistory traffic) {
  CompletionStage<Bytes> render(Query query) {
    query.requireMonitoring();
    var problems = new ProblemsView(node);
    var status = node.health().get();
    return status.thenCombine(problems.ofCluster(status), (nodes, found) -> json(nodes, found));
  }

  private Bytes json(ClusterStatus status, Problems problems) {
    StateUsage usage = node.store().view().usage();
    return JsonBody.of(body -> {
      body.number("now", System.currentTimeMillis()).text("self", node.name());
      // Without a leader, a restarted node has not applied its log.
      if (node.cluster().isEmpty() || status.leader().isPresent()) {
        body.number("used", usage.bytes()).number("quota", usage.quota());
      }
      ProblemsView.write(body, problems);
      body.objects(
          "traffic",
          traffic.samples(),
          (out, sample) ->
              out.number("time", sample.epochMillis())
                  .number("reads", sample.reads())
                  .number("readMicros", sample.readMicros())
                  .number("writes", sample.writes())
                  .number("writeMicros", sample.writeMicros()));
      if (node.cluster().isPresent()) {
        long leaderApplied = status.leader().map(ClusterStatus.NodeStatus::applied).orElse(0L);
        body.number("term", status.term())
            .objects(
                "nodes",
                status.nodes(),
                (out, member) ->
                    out.text("name", member.name())
                        .text("role", member.role().name().toLowerCase(Locale.ROOT))
                        .flag("up", member.answers())
                        .number("lag", Math.max(0, leaderApplied - member.applied()))
                        .text("address", member.address())
                        .text("clients", member.clients())
                        .text("release", member.release()));
      }
    });
  }
}
