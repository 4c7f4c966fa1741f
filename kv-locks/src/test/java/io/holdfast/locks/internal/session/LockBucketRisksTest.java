package io.holdfast.locks.internal.session;

import static io.holdfast.kv.Capabilities.TtlPrecision.NONE;
import static io.holdfast.kv.Capabilities.TtlPrecision.SECONDS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.StorageKind;
import org.junit.jupiter.api.Test;

class LockBucketRisksTest {
  private static void check(
      BucketConfig.Builder bucket, Capabilities.TtlPrecision ttl, int recommended) {
    var server =
        new Capabilities("NATS", false, false, ttl, Capabilities.Durability.UNKNOWN, recommended);
    LockBucket.checkSafeOnNats(bucket.build(), recommended, server);
  }

  private static String refusal(BucketConfig.Builder bucket, Capabilities.TtlPrecision ttl) {
    return assertThrows(InvalidArgumentException.class, () -> check(bucket, ttl, 1)).getMessage();
  }

  @Test
  void shouldAcceptFileStorage() {
    assertDoesNotThrow(() -> check(BucketConfig.builder("L"), NONE, 1));
    assertDoesNotThrow(() -> check(BucketConfig.builder("L").replicas(3), NONE, 3));
    assertDoesNotThrow(() -> check(BucketConfig.builder("L"), SECONDS, 3));
  }

  @Test
  void shouldRefuseABucketThatCanGrantALockTwice() {
    var inMemory = BucketConfig.builder("L").storage(StorageKind.MEMORY);
    assertTrue(refusal(inMemory, SECONDS).contains("recreate it with file storage"));
    assertTrue(refusal(BucketConfig.builder("L").replicas(3), NONE).contains("before 2.10"));
  }
}
