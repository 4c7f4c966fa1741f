package io.holdfast.cli.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.support.FaultyLog;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Blocks the standard error of a process, and gives it something to log. Stateless. */
final class LogFaults {
  private LogFaults() {}

  /** Restarts a node on a pipe that nobody reads, and then has a leader elected. */
  static Fault.Injected blockNode(FaultCluster cluster, int node, int nextLeader)
      throws IOException, InterruptedException {
    cluster.node(node).kill();
    cluster.start(
        node,
        "sh",
        "-c",
        "p=$(mktemp -u) && mkfifo $p && exec 2<>$p && rm $p && exec \"$@\"",
        "sh");
    String pipe = "/proc/" + cluster.node(node).pid() + "/fd/2";
    var fill =
        new ProcessBuilder(
            "dd", "if=/dev/zero", "of=" + pipe, "bs=1", "count=2M", "oflag=nonblock");
    fill.environment().put("LC_ALL", "C");
    String report = new String(fill.start().getErrorStream().readAllBytes(), UTF_8);
    if (!report.contains("temporarily unavailable")) {
      throw new IOException("the pipe is not full: " + report);
    }
    cluster.transferTo(nextLeader);
    return () -> {
      try {
        cluster.awaitCaughtUp();
      } finally {
        cluster.node(node).kill();
        cluster.start(node);
      }
    };
  }

  /** Blocks the log of this JVM, in which the clients run, and makes them reconnect. */
  static Fault.Injected blockClients(FaultNet net) {
    var log = FaultyLog.blocked();
    Fault.Injected dropped = LinkFaults.dropClients(net);
    return () -> {
      try (log) {
        TimeUnit.SECONDS.sleep(8); // until a lease that is not renewed has ended
        dropped.heal();
      }
    };
  }
}
