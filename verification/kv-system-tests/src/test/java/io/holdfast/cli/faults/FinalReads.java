package io.holdfast.cli.faults;

import io.holdfast.simulation.history.Op;
import io.holdfast.simulation.history.Op.Kind;
import io.holdfast.simulation.history.Op.Outcome;
import io.nats.client.Connection;
import io.nats.client.KeyValue;
import io.nats.client.api.KeyValueEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Reads each key from each node after the load. Keys are read concurrently, but each key from one
 * node after another, so a later node must not return an older value. Confined to one thread, which
 * waits for the readers.
 */
final class FinalReads {
  private final List<Connection> connections = new ArrayList<>();
  private final List<KeyValue> nodes = new ArrayList<>();

  /** Connects to each of {@code urls}, the first node's first. */
  FinalReads(List<String> urls, String bucket) throws IOException, InterruptedException {
    for (String url : urls) {
      Connection connection = JnatsCalls.connect(List.of(url));
      connections.add(connection);
      nodes.add(Insist.on("finding " + bucket, () -> JnatsCalls.bucket(connection, bucket)));
    }
  }

  List<Op> of(Collection<String> keys) throws IOException, InterruptedException {
    var reads = new ArrayList<Callable<List<Op>>>();
    keys.forEach(key -> reads.add(() -> read(key)));
    return Together.all(reads).stream().flatMap(List::stream).toList();
  }

  static String reader(int node) {
    return "final read at n" + node;
  }

  private List<Op> read(String key) throws IOException, InterruptedException {
    var ops = new ArrayList<Op>();
    for (int node = 1; node <= nodes.size(); node++) {
      KeyValue kv = nodes.get(node - 1);
      long began = System.nanoTime();
      KeyValueEntry found = Insist.on("reading " + key + " at n" + node, () -> kv.get(key));
      ops.add(
          new Op(
              reader(node),
              Kind.GET,
              key,
              found == null ? null : found.getValueAsString(),
              null,
              Outcome.OK,
              found == null ? 0 : found.getRevision(),
              began,
              System.nanoTime()));
    }
    return ops;
  }

  void close() throws InterruptedException {
    for (Connection each : connections) {
      each.close();
    }
  }
}
