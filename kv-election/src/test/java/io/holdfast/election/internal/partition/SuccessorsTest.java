package io.holdfast.election.internal.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SuccessorsTest {
  private static final Set<String> AWAITED = Set.of("é.1", "é.16", "é.39");

  private final LocalStore store = MemoryStore.open();
  private Bucket bucket;

  @BeforeEach
  void queue() throws InterruptedException {
    bucket = store.createBucket(BucketConfig.of("partitions"));
    for (String lock : AWAITED) {
      bucket.put(ticket(lock), "");
    }
    bucket.put(ticket("another worker's"), "");
    bucket.put(ticket("é.2"), "");
    bucket.delete(ticket("é.2"));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static String ticket(String lock) {
    return LockKeys.of(lock).queue() + "session.attempt";
  }

  private Set<String> findAmong(int count) {
    List<String> locks = IntStream.range(0, count).mapToObj(i -> "é." + i).toList();
    return Successors.find(bucket, locks).join();
  }

  @Test
  void shouldReadOnlyTheQueuesOfTheGivenLocks() {
    assertEquals(AWAITED, findAmong(40));
  }

  @Test
  void shouldFindTheSuccessorsOfVeryManyLocks() {
    assertTrue(findAmong(10_000).containsAll(AWAITED));
  }
}
