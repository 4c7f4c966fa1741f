package io.holdfast.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks that the current build acts on what {@link StoredPartitions} wrote. */
final class FourthReleaseData {
  private FourthReleaseData() {}

  static void assertInEffect(Servers servers, KeyValueStore store, String name) throws Exception {
    var listed =
        CommandResult.of("partition ls --json --timeout 1m --url", servers.urls().get(0), name);
    String owned = "\"state\":\"owned\",\"assignee\":\"" + StoredPartitions.MEMBER + '"';
    assertEquals(
        StoredPartitions.PARTITIONS.size(),
        listed.out().lines().filter(line -> line.contains(owned)).count(),
        listed::toString);

    try (var locks = Locks.on(store)) {
      var semaphore = locks.semaphore(StoredPartitions.semaphore(name), StoredPartitions.PERMITS);
      int free = StoredPartitions.PERMITS - StoredPartitions.PERMITS_HELD;
      assertTrue(semaphore.tryAcquire(free + 1, Duration.ZERO).isEmpty(), "too many permits");
      assertTrue(semaphore.acquire(free, Client.TIMEOUT).held());
    }

    assertEquals(Set.of(Purpose.ELECTION), purposes(store.bucket(Elections.BUCKET)));
    assertEquals(Set.of(Purpose.LEASE, Purpose.MEMBER), purposes(store.bucket(Leases.BUCKET)));
    assertTrue(purposes(store.bucket(Partitions.BUCKET)).contains(Purpose.PARTITION));
  }

  /** Ends the released worker's leases. Its successor continues from the stored share. */
  static void assertPartitionsPassOn(KeyValueStore store, String name) throws Exception {
    try (var partitions = Partitions.on(store)) {
      Map<String, Partitions.Owner> before = partitions.owners(name);
      Bucket bucket = store.bucket(Partitions.BUCKET);
      for (Entry entry : bucket.entries(">").items()) {
        if (entry.owner().isPresent()) {
          bucket.purge(entry.owner().get().key());
        }
      }

      StoredPartitions.ownAll(partitions, name);

      Map<String, Partitions.Owner> after = partitions.owners(name);
      for (String partition : StoredPartitions.PARTITIONS) {
        assertTrue(after.get(partition).token().isAfter(before.get(partition).token()));
      }
    }
  }

  private static Set<Purpose> purposes(Bucket bucket) throws InterruptedException {
    return bucket.entries(">").items().stream()
        .flatMap(entry -> Purpose.in(entry.headers()).stream())
        .collect(Collectors.toSet());
  }
}
