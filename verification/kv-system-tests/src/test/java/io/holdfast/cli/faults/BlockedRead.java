package io.holdfast.cli.faults;

import io.holdfast.cli.faults.Fault.Injected;
import io.holdfast.cli.faults.Fault.VoidException;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Blocks the leader's reads just as a lagging follower returns. Both followers have healthy disks,
 * so writes must never pause for long (guarantees G17 and G33).
 */
final class BlockedRead {
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  private enum Lag {
    RESTARTED,
    PAUSED,
    ISOLATED,
    DISTANT
  }

  private BlockedRead() {}

  /** Plays and heals the fault. */
  static Injected play(FaultCluster cluster, int leader, Random random)
      throws IOException, InterruptedException, VoidException {
    Lag kind = Lag.values()[random.nextInt(Lag.values().length)];
    try (var probe = WriteProbe.start(cluster)) {
      Injected lag = lag(cluster, kind, leader, 1 + leader % FaultCluster.NODES);
      Injected reads;
      try {
        TimeUnit.MILLISECONDS.sleep(500 + random.nextInt(3_000));
        reads = DiskFaults.blockedReads(cluster, leader);
      } finally {
        lag.heal();
      }
      try {
        TimeUnit.SECONDS.sleep(8);
      } finally {
        reads.heal();
      }
      Duration pause = probe.longestPause();
      String summary =
          "blocked read, follower " + kind + ": no write for " + pause.toMillis() + " ms";
      System.out.println("  " + summary);
      if (pause.compareTo(LONGEST_PAUSE) > 0) {
        throw new IllegalStateException(summary);
      }
    }
    return () -> {};
  }

  private static Injected lag(FaultCluster cluster, Lag kind, int leader, int follower)
      throws IOException, InterruptedException {
    FaultNet net = cluster.net();
    return switch (kind) {
      case PAUSED -> ProcessFaults.pause(cluster, follower);
      case ISOLATED -> LinkFaults.isolate(net, follower, true);
      case DISTANT -> {
        net.link(leader, follower).delay(300);
        yield () -> net.heal(false);
      }
      case RESTARTED -> {
        // Isolated, so that it cannot catch up before the reads block.
        Injected isolation = LinkFaults.isolate(net, follower, true);
        ProcessFaults.kill(cluster, follower).heal();
        yield isolation;
      }
    };
  }
}
