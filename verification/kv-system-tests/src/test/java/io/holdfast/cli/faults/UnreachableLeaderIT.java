package io.holdfast.cli.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.support.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the status at a node that receives the leader's heartbeats, but cannot dial it. */
@Tag("extended")
@Timeout(300)
class UnreachableLeaderIT {
  @Test
  void shouldReportNoLeaderOnlyOnceItsHeartbeatsEnd(@TempDir Path directory) throws Exception {
    try (var cluster = FaultCluster.start(directory)) {
      cluster.awaitCaughtUp();
      int leader = cluster.leader().orElseThrow();
      int follower = 1 + leader % FaultCluster.NODES;
      String url = " --url " + cluster.url(follower);
      cluster.net().link(follower, leader).partition();

      for (String command : List.of("status", "cluster status --check")) {
        String text = awaitOutput(command + url, "cannot reach the leader, n" + leader);
        assertFalse(text.contains("no leader"), text);
      }

      cluster.node(1 + follower % FaultCluster.NODES).kill();
      cluster.node(leader).kill();
      String text = awaitOutput("status" + url, "The cluster has no leader");
      assertFalse(text.contains("heartbeats"), text);
    }
  }

  private static String awaitOutput(String command, String expected)
      throws IOException, InterruptedException {
    return Insist.on(
        command,
        () -> {
          Process process =
              new ProcessBuilder(ServerProcess.command(command.split(" ", -1)))
                  .redirectErrorStream(true)
                  .start();
          String text = new String(process.getInputStream().readAllBytes(), UTF_8);
          if (!text.contains(expected)) {
            throw new IOException(text);
          }
          assertEquals(3, process.waitFor(), text);
          return text;
        });
  }
}
