package io.holdfast.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.DamagedException;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WriteOptions;
import io.holdfast.locks.Leases;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.raft.internal.history.HistoryGuard;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.HistoryFile;
import io.holdfast.raft.internal.storage.NodeListFile;
import io.holdfast.raft.internal.storage.StorageScope;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.testkit.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The current build opens what a released build left behind when it was killed.
 *
 * <p>The release writes history, TTLs, leases, group members, locks, permits, partitions, job
 * state, durable consumers, a compaction and a local copy of settings, before and after a snapshot,
 * on one node and on three. Current clients and those of the latest release must then read the same
 * data, all of it must keep working, and the term history, node list and log position must be read.
 * A restore of the release's backup must give the same data and greater tokens.
 */
@Tag("compatibility")
@Timeout(900)
class DataUpgradeIT {
  private static final String IN_SNAPSHOT = "in-snapshot";
  private static final String IN_LOG = "in-log";
  private static final Duration LEASE_TTL = Duration.ofDays(1);

  @TempDir Path directory;

  static Stream<Arguments> deployments() {
    return Build.RELEASES.stream()
        .flatMap(release -> Stream.of(Arguments.of(release, 1), Arguments.of(release, 3)));
  }

  @ParameterizedTest(name = "{0}, {1} node(s)")
  @MethodSource("deployments")
  void shouldOpenDataWrittenByAnEarlierRelease(Build release, int nodes) throws Exception {
    boolean consumers = !release.isFirstRelease();
    try (var servers = new Servers(directory, nodes)) {
      servers.start(release);
      List<String> written;
      try (Client client = release.connect(servers.urls(), LEASE_TTL)) {
        write(release, client, servers, IN_SNAPSHOT);
        servers.forceSnapshot();
        write(release, client, servers, IN_LOG);
        written = describe(release, client);
        client.abandon();
      }
      if (release.isThirdReleaseOrLater()) {
        // A node first writes this file a second after its start.
        Path position = positionFile(servers.data(0));
        Eventually.until(Client.TIMEOUT, "the log position file", () -> Files.exists(position));
      }
      try (var store = connect(servers)) {
        store
            .createBucket(BucketConfig.of("expiring"))
            .put("key", Bytes.EMPTY, WriteOptions.DEFAULT.ttl(Duration.ofSeconds(2)));
        if (release.hasCompaction()) {
          Bucket compacted = store.createBucket(BucketConfig.of("compacted"));
          compacted.put("key", "value");
          compacted.delete("key");
          Eventually.until(
              Client.TIMEOUT, "the compaction", () -> compacted.compact(Duration.ZERO) == 1);
        }
      }
      servers.kill();
      if (nodes > 1 && !release.isFirstRelease()) {
        assertTermHistoryOpens(servers);
      }
      if (release.isThirdReleaseOrLater()) {
        assertPositionFileIsRead(servers.data(0));
      }

      servers.start(Build.CURRENT);

      for (String url : servers.urls()) {
        for (Build build : List.of(Build.CURRENT, Build.LATEST)) {
          try (Client client = build.connect(List.of(url), LEASE_TTL)) {
            assertIterableEquals(written, describe(release, client), build + " client at " + url);
          }
        }
      }
      try (var store = connect(servers)) {
        for (String name : List.of(IN_SNAPSHOT, IN_LOG)) {
          assertKeysStillWork(store.bucket(name));
          assertJobContinues(store, name);
          if (consumers) {
            StoredConsumers.assertResumes(servers, name);
          }
          if (release.isFourthReleaseOrLater()) {
            FourthReleaseData.assertInEffect(servers, store, name);
          }
          if (release.isThirdReleaseOrLater()) {
            assertKeyEndsWithItsLease(servers, store, name);
          }
        }
        if (release.isFourthReleaseOrLater()) {
          FourthReleaseData.assertPartitionsPassOn(store, IN_SNAPSHOT);
        }
        if (release.hasCompaction()) {
          assertEquals(List.of(), store.bucket("compacted").history("key").items());
        }
        assertLocksLastUntilTheirLeaseEnds(store);
        Bucket expiring = store.bucket("expiring");
        Eventually.until(Client.TIMEOUT, "expiry of the key", () -> expiring.get("key").isEmpty());
      }
      servers.checkAlive();
    }
  }

  static Stream<Build> releasesWithBackups() {
    return Build.RELEASES.stream().filter(release -> !release.isFirstRelease());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("releasesWithBackups")
  void shouldRestoreABackupMadeByAnEarlierRelease(Build release) throws Exception {
    String backup = directory.resolve("backup").toString();
    Path log = directory.resolve("commands.log");
    List<String> written;
    FencingToken token;
    try (var servers = new Servers(directory, 1)) {
      servers.start(release);
      try (Client client = release.connect(servers.urls(), LEASE_TTL);
          var store = connect(servers);
          var locks = Locks.on(store)) {
        client.write(IN_LOG, directory);
        StoredConsumers.write(servers, IN_LOG);
        written = client.describeBackedUp(IN_LOG, directory);
        token = locks.status(IN_LOG).holder().orElseThrow().token();
        release.run(log, "backup", backup, "--timeout", "1m", "--url", servers.urls().get(0));
      }
    }

    try (var servers = new Servers(Files.createDirectory(directory.resolve("restored")), 1)) {
      Build.CURRENT.run(log, "restore", backup, "--data=" + servers.data(0), "--lock-delay=0s");
      servers.start(Build.CURRENT);

      try (Client client = Build.CURRENT.connect(servers.urls(), LEASE_TTL);
          var store = connect(servers);
          var locks = Locks.on(store)) {
        assertIterableEquals(written, client.describeBackedUp(IN_LOG, directory));
        assertTrue(locks.mutex(IN_LOG).acquire(Client.TIMEOUT).token().isAfter(token));
        StoredConsumers.assertResumes(servers, IN_LOG);
      }
    }
  }

  /** A node replaces a history that it cannot read, so a successful start would prove nothing. */
  private static void assertTermHistoryOpens(Servers servers) {
    for (int node : servers.nodes()) {
      Path root = servers.data(node);
      try (var data =
          DataDirectory.open(root, DataDirectory.identityAt(root, Disk.real()).orElseThrow())) {
        var history = new HistoryFile(data.voteFolder(), data.scope(fault -> fail(fault)));
        var guard = new HistoryGuard(history, Long.MAX_VALUE, failure -> fail(failure));
        assertThrows(
            DamagedException.class,
            () -> guard.applying(0, 1_000, 1_000, 1),
            "the term history of n" + node + " accepts another term for a committed entry");
      }
    }
  }

  /**
   * A node writes this file only after its list has changed, and ignores one that it cannot read.
   */
  @Test
  void shouldReadTheNodeListFileOfTheLatestRelease() throws Exception {
    Class<?> scope = Build.LATEST.load("io.holdfast.raft.storage.StorageScope");
    Class<?> list = Build.LATEST.load("io.holdfast.raft.storage.internal.NodeListFile");
    Object file =
        list.getConstructor(Path.class, scope)
            .newInstance(directory, scope.getMethod("standalone").invoke(null));
    list.getMethod("store", String.class).invoke(file, "digest");
    assertTrue(new NodeListFile(directory, StorageScope.standalone()).holds("digest"));
  }

  /** A node also starts without this file, so check that damage to it is noticed. */
  private static void assertPositionFileIsRead(Path data) throws Exception {
    Path file = positionFile(data);
    byte[] written = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(written, written.length - 1));
    assertEquals(7, CommandResult.of("doctor", data.toString()).exitCode());
    Files.write(file, written);
  }

  private static Path positionFile(Path data) {
    return data.resolve("log").resolve("position");
  }

  private void write(Build release, Client client, Servers servers, String name) throws Exception {
    client.write(name, directory);
    if (!release.isFirstRelease()) {
      StoredConsumers.write(servers, name);
    }
    if (release.isThirdReleaseOrLater()) {
      client.writeLeases(name);
    }
    if (release.isFourthReleaseOrLater()) {
      client.writePartitions(name);
    }
  }

  private List<String> describe(Build release, Client client) throws Exception {
    var lines = new ArrayList<String>();
    for (String name : List.of(IN_SNAPSHOT, IN_LOG)) {
      lines.addAll(client.describe(name, directory));
      if (release.isThirdReleaseOrLater()) {
        lines.addAll(client.describeLeases(name));
      }
      if (release.isFourthReleaseOrLater()) {
        lines.addAll(client.describePartitions(name));
      }
    }
    return lines;
  }

  private static void assertKeyEndsWithItsLease(Servers servers, KeyValueStore store, String name)
      throws Exception {
    var listed = CommandResult.of("lease ls --json --timeout 1m --url", servers.urls().get(0));
    assertTrue(listed.out().contains("[\"" + name + "\"]"), listed.toString());
    Bucket leases = store.bucket(Leases.BUCKET);
    leases.purge(leases.get(name).orElseThrow().owner().orElseThrow().key());
    assertEquals(Optional.empty(), leases.get(name));
  }

  private static void assertKeysStillWork(Bucket bucket) throws InterruptedException {
    long last = bucket.status().lastRevision();
    long revision = bucket.get("history").orElseThrow().revision();
    assertEquals(last + 1, bucket.update("history", Bytes.utf8("new"), revision));
    assertEquals(
        List.of("value 3", "value 4", "new"),
        bucket.history("history").items().stream().map(entry -> entry.value().utf8()).toList());
    assertTrue(bucket.get("owned").isPresent());
    bucket.purge("lease");
    assertEquals(Optional.empty(), bucket.get("owned"), "an owned key ends with its lease");
  }

  private static void assertJobContinues(KeyValueStore store, String name) throws Exception {
    try (var jobs = Jobs.on(store)) {
      long last = jobs.status(name).runs().get(0).number();
      jobs.resume(name);
      jobs.start(Job.every(name, Duration.ofDays(300), run -> {}));
      jobs.trigger(name);
      Eventually.until(
          Client.TIMEOUT, "the next run", () -> jobs.status(name).runs().get(0).number() > last);
    }
  }

  private static void assertLocksLastUntilTheirLeaseEnds(KeyValueStore store)
      throws InterruptedException {
    try (var locks = Locks.on(store, options -> options.leaseTtl(LEASE_TTL))) {
      for (String name : List.of(IN_SNAPSHOT, IN_LOG)) {
        assertTrue(locks.mutex(name).tryAcquire().isEmpty(), "the mutex is held");
        assertTrue(locks.readWriteLock(name).writeLock().tryAcquire().isEmpty(), "a reader holds");
        locks.semaphore(name, 2).acquire(Client.TIMEOUT);
        assertTrue(locks.semaphore(name, 2).tryAcquire().isEmpty(), "both permits are held");
      }
      LockStatus.Holder holder = locks.status(IN_LOG).holder().orElseThrow();
      store.bucket(Locks.BUCKET).purge(holder.lease().orElseThrow().key());
      for (String name : List.of(IN_SNAPSHOT, IN_LOG)) {
        assertTrue(locks.mutex(name).acquire(Client.TIMEOUT).token().isAfter(holder.token()));
        assertTrue(locks.readWriteLock(name).writeLock().acquire(Client.TIMEOUT).held());
        assertTrue(locks.semaphore(name, 2).acquire(Client.TIMEOUT).held());
      }
    }
  }

  private static KeyValueStore connect(Servers servers) throws InterruptedException {
    return RemoteStore.connect(LibraryClient.options(servers.urls()));
  }
}
