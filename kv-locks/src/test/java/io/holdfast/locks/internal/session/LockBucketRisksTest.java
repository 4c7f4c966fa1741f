package io.holdfast.locks.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.StorageKind;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockBucketRisksTest {
  private static List<String> risks(
      BucketConfig.Builder bucket, Capabilities.TtlPrecision ttl, int recommended) {
    var server =
        new Capabilities("NATS", false, false, ttl, Capabilities.Durability.UNKNOWN, recommended);
    return LockBucket.risks(bucket.build(), recommended, server);
  }

  @Test
  void shouldNameEachUnsafeSetting() {
    var current = Capabilities.TtlPrecision.SECONDS;
    assertEquals(List.of(), risks(BucketConfig.builder("L"), current, 1));
    assertEquals(List.of(), risks(BucketConfig.builder("L").replicas(3), current, 3));
    assertTrue(risks(BucketConfig.builder("L"), current, 3).get(0).contains("KV_L --replicas 3"));
    assertTrue(
        risks(BucketConfig.builder("L").storage(StorageKind.MEMORY), current, 1)
            .get(0)
            .contains("in memory"));
    assertTrue(
        risks(BucketConfig.builder("L").replicas(3), Capabilities.TtlPrecision.NONE, 1)
            .get(0)
            .contains("before 2.10"));
  }
}
