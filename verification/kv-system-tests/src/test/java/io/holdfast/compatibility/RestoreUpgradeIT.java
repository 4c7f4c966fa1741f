package io.holdfast.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.locks.Leases;
import io.holdfast.locks.LockTimeoutException;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No mix of versions shortens the lock delay of a released client's lease of a day.
 *
 * <p>The current build opens what each release has backed up or restored, in snapshot formats 6 and
 * 7.
 */
@Tag("compatibility")
@Timeout(600)
class RestoreUpgradeIT {
  private static final Duration TTL = Duration.ofSeconds(10);

  @TempDir Path directory;

  static Stream<Build> releasesWithLeases() {
    return Build.RELEASES.stream().filter(Build::isThirdReleaseOrLater);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("releasesWithLeases")
  void shouldDelayOnlyTheLeasesBucketAfterARestore(Build release) throws Exception {
    try (var servers = restore(release, Build.CURRENT)) {
      servers.start(Build.CURRENT);

      assertOnlyTheLeasesBucketIsDelayed(servers);
    }
  }

  @Test
  void shouldLetTheLatestReleaseOpenARestore() throws Exception {
    Build release = Build.LATEST;
    try (var servers = restore(release, Build.CURRENT, "--lock-delay=0s")) {
      servers.start(release);

      try (Client client = release.connect(servers.urls(), TTL)) {
        assertTrue(client.tryAcquire(Client.Access.MUTEX, Client.TIMEOUT).isPresent());
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("releasesWithLeases")
  void shouldKeepALockDelayStoredByAnEarlierRelease(Build release) throws Exception {
    try (var servers = restore(release, release)) {
      servers.start(Build.CURRENT);

      if (release.isFourthReleaseOrLater()) {
        assertOnlyTheLeasesBucketIsDelayed(servers); // Stored in snapshot format 7.
      } else {
        assertEveryLockIsDelayed(servers);
      }
    }
  }

  private static void assertEveryLockIsDelayed(Servers servers) throws Exception {
    try (var store = RemoteStore.connect(LibraryClient.options(servers.urls()));
        var locks = Locks.on(store)) {
      var refusal =
          assertThrows(
              LockTimeoutException.class, () -> locks.mutex("a").acquire(Duration.ofSeconds(2)));
      assertTrue(
          String.valueOf(refusal.getMessage()).contains("waits another 86"), refusal::toString);
    }
  }

  private static void assertOnlyTheLeasesBucketIsDelayed(Servers servers) throws Exception {
    try (Client client = Build.LATEST.connect(servers.urls(), TTL);
        var store = RemoteStore.connect(LibraryClient.options(servers.urls()));
        var leases = Leases.on(store)) {
      assertTrue(client.tryAcquire(Client.Access.MUTEX, Client.TIMEOUT).isPresent());
      var member = leases.group("uploads").join(Bytes.EMPTY).member();
      assertEquals(member, leases.group("uploads").members().get(0));
      var lease = leases.grant(TTL);
      assertThrows(UnavailableException.class, () -> lease.put("uploads", Bytes.EMPTY));
    }
  }

  /** Backs up a server of {@code release}, and returns a stopped one with the restored data. */
  private Servers restore(Build release, Build restorer, String... flags) throws Exception {
    String backup = directory.resolve("backup").toString();
    Path log = directory.resolve("commands.log");
    try (var old = new Servers(directory, 1)) {
      old.start(release);
      try (Client client = release.connect(old.urls(), TTL)) {
        client.writeLeases("uploads");
        release.run(log, "backup", backup, "--timeout", "1m", "--url", old.urls().get(0));
      }
    }
    var servers = new Servers(Files.createDirectory(directory.resolve("restored")), 1);
    restorer.run(
        log,
        Stream.concat(Stream.of("restore", backup, "--data=" + servers.data(0)), Stream.of(flags))
            .toArray(String[]::new));
    return servers;
  }
}
