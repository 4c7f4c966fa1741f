package io.holdfast.compatibility;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.compatibility.Client.Access;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a cluster node by node while released and current clients share its locks.
 *
 * <p>They share a mutex, a semaphore and a read-write lock, under leaders of both versions. The
 * test fails if holders overlap, a token does not grow, a hold is lost or a client stops making
 * progress.
 */
@Tag("compatibility")
@Timeout(900)
class RollingUpgradeIT {
  /** Outlasts a restart on a slow machine, so a lost hold is a defect. */
  private static final Duration LEASE_TTL = Duration.ofMinutes(1);

  @TempDir Path directory;

  @Test
  void shouldKeepGrantingExclusiveLocksDuringARollingUpgrade() throws Exception {
    Build release = Build.LATEST;
    try (var servers = new Servers(directory, 3);
        var traffic = new LockTraffic(servers)) {
      servers.start(release);
      assertBuildsExcludeEachOther(release, servers);
      traffic.start(release, LEASE_TTL);
      traffic.start(Build.CURRENT, LEASE_TTL);
      traffic.awaitProgress("all nodes released");

      for (int node : servers.nodes()) {
        servers.stop(node);
        traffic.awaitProgress("n" + node + " stopped");
        servers.start(Build.CURRENT);
        // Each build must apply the log entries and answer the forwarded writes of the other.
        servers.transferLeadership(node);
        traffic.awaitProgress("n" + node + " upgraded, current leader");
        if (servers.nodes().contains(node + 1)) {
          servers.transferLeadership(node + 1);
          traffic.awaitProgress("n" + node + " upgraded, released leader");
        }
      }

      traffic.finish();
      assertBuildsExcludeEachOther(release, servers);
    }
  }

  /** Unlike the traffic, does not depend on timing, and lets each lock fall idle between uses. */
  private static void assertBuildsExcludeEachOther(Build release, Servers servers)
      throws Exception {
    try (Client released = release.connect(servers.urls(), LEASE_TTL);
        Client current = Build.CURRENT.connect(servers.urls(), LEASE_TTL)) {
      for (Access access : Access.values()) {
        assertExcludes(released, current, access);
        assertExcludes(current, released, access);
      }
    }
  }

  private static void assertExcludes(Client holder, Client other, Access held) throws Exception {
    Access wanted =
        switch (held) {
          case MUTEX, PERMIT -> held;
          case READ -> Access.WRITE;
          case WRITE -> Access.READ;
        };
    var grants = new ArrayList<Client.Grant>();
    for (int i = 0; i < (held == Access.PERMIT ? Client.PERMITS : 1); i++) {
      grants.add(holder.tryAcquire(held, Client.TIMEOUT).orElseThrow());
    }
    assertTrue(
        other.tryAcquire(wanted, Duration.ofMillis(200)).isEmpty(),
        wanted + " was granted while the other build held " + held);
    for (Client.Grant grant : grants) {
      grant.release().close();
    }
    other.tryAcquire(wanted, Client.TIMEOUT).orElseThrow().release().close();
  }
}
