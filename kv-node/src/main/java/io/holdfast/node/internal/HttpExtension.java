package io.holdfast.node.internal;

import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.internal.cluster.NodeCredentials;
import io.holdfast.kv.internal.cluster.NodeFinding;
import io.holdfast.kv.internal.cluster.RestartReport;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.net.server.internal.http.Page;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Adds pages to a node's HTTP server. Found through {@link java.util.ServiceLoader}, so that the
 * node does not depend on the console or the recipes. Each node gets its own instance.
 */
public interface HttpExtension extends AutoCloseable {
  /**
   * The parts of a node that pages may use.
   *
   * @param name the node's name
   * @param cluster empty for a standalone node
   * @param health asks the nodes for their status; a standalone node is a cluster of one
   * @param credentials asks the nodes about their certificates and users
   * @param restarts asks the nodes about their links and files
   * @param findings asks the nodes for their findings
   */
  record Node(
      String name,
      LocalStore store,
      Optional<ClusterControl> cluster,
      Supplier<CompletionStage<ClusterStatus>> health,
      Supplier<CompletionStage<List<NodeCredentials>>> credentials,
      Supplier<CompletionStage<List<RestartReport>>> restarts,
      Supplier<CompletionStage<List<NodeFinding>>> findings,
      MeterRegistry meters,
      HttpAccess access) {}

  /** Returns the pages by path. Called once. */
  Map<String, Page> start(Node node);

  @Override
  void close();
}
