package io.holdfast.compatibility;

import io.holdfast.election.Elections;
import io.holdfast.election.PartitionWorker;
import io.holdfast.election.Partitions;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * A set of partitions, a hold of several permits, and an election, which records its purpose. Uses
 * only the API of the fourth release.
 */
final class StoredPartitions {
  static final List<String> PARTITIONS = List.of("a", "tenant ü");
  static final String MEMBER = "worker-1";
  static final int PERMITS = 5;
  static final int PERMITS_HELD = 3;
  private static final Duration DAY = Duration.ofDays(1);

  private StoredPartitions() {}

  /** The clients stay open, because closing them would release everything. */
  static void write(KeyValueStore store, Locks locks, String name) throws Exception {
    locks.semaphore(semaphore(name), PERMITS).acquire(PERMITS_HELD, Client.TIMEOUT);
    Elections.on(store, options -> options.leaseTtl(DAY)).election(name).campaign(Bytes.utf8("v"));
    ownAll(Partitions.on(store, options -> options.leaseTtl(DAY).owner("writer")), name);
  }

  /** Starts the set's only worker, and waits until it owns every partition. */
  static void ownAll(Partitions partitions, String name) throws Exception {
    PartitionWorker worker =
        partitions
            .of(name, PARTITIONS)
            .as(MEMBER, Duration.ofHours(1))
            .run((partition, hold) -> new CountDownLatch(1).await());
    Eventually.until(Client.TIMEOUT, "the share", () -> worker.owned().containsAll(PARTITIONS));
  }

  static List<String> describe(KeyValueStore store, Locks locks, String name) throws Exception {
    var lines = new ArrayList<String>();
    try (var partitions = Partitions.on(store)) {
      for (String partition : PARTITIONS) {
        Partitions.Owner owner = partitions.owner(name, partition).orElseThrow();
        lines.add(partition + " " + owner.member() + " " + owner.label() + " " + owner.token());
      }
    }
    lines.add("permits " + locks.semaphore(semaphore(name), PERMITS).availablePermits());
    return lines;
  }

  static String semaphore(String name) {
    return name + "-several";
  }
}
