package io.holdfast.bench.peers;

import io.holdfast.cli.bench.target.BenchClient;
import io.holdfast.cli.bench.target.BenchTarget;
import io.holdfast.cli.bench.target.Durability;
import io.holdfast.cli.bench.target.QueueClient;
import io.holdfast.cli.bench.target.ServerKind;
import io.holdfast.cli.support.ProcessWorkspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * A peer server that this process started.
 *
 * @param log its log file
 * @param processes one process per node
 * @param connector opens a client connection
 */
record StartedPeer(
    ServerKind kind,
    ProcessWorkspace place,
    Path log,
    List<Process> processes,
    boolean watches,
    Connector connector,
    Set<QueueClient.Kind> queueKinds,
    QueueConnector queueConnector)
    implements BenchTarget {
  /** Creates a peer without queue workloads. */
  StartedPeer(
      ServerKind kind,
      ProcessWorkspace place,
      Path log,
      List<Process> processes,
      boolean watches,
      Connector connector) {
    this(
        kind,
        place,
        log,
        processes,
        watches,
        connector,
        Set.of(),
        queue -> {
          throw new UnsupportedOperationException(kind.name() + " has no queue of kind " + queue);
        });
  }

  /** Opens a connection for a queue workload. */
  interface QueueConnector {
    QueueClient connect(QueueClient.Kind queue) throws Exception;
  }

  /** Opens a client connection. */
  interface Connector {
    BenchClient connect() throws Exception;
  }

  @Override
  public String name() {
    return kind.name();
  }

  @Override
  public Durability durability() {
    return kind.durability();
  }

  @Override
  public List<Long> pids() {
    return processes.stream().map(Process::pid).toList();
  }

  @Override
  public BenchClient connect() throws Exception {
    return connector.connect();
  }

  @Override
  public boolean queues(QueueClient.Kind queue) {
    return queueKinds.contains(queue);
  }

  @Override
  public QueueClient connectQueue(QueueClient.Kind queue) throws Exception {
    return queueConnector.connect(queue);
  }

  @Override
  public String logTail() {
    try {
      List<String> lines = Files.readAllLines(log);
      return String.join(" / ", lines.subList(Math.max(0, lines.size() - 3), lines.size()));
    } catch (IOException unreadable) {
      return "";
    }
  }

  @Override
  public void kill() throws InterruptedException {
    for (Process process : processes) {
      place.kill(process);
    }
  }

  @Override
  public void close() {
    processes.forEach(place::stop);
  }
}
