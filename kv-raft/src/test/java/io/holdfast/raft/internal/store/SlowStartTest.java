package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
@Timeout(60)
class SlowStartTest {
  @TempDir Path folder = Path.of("");

  @Test
  void shouldNotTimeOutOnStartupWhileLogReplayMakesProgress() throws Exception {
    try (var store = DurableStore.open(DurableStoreOptions.at(folder).build())) {
      Bucket bucket = store.createBucket(BucketConfig.of("B"));
      for (int i = 0; i < 50; i++) {
        bucket.put("k", "v" + i);
      }
    }
    var slow =
        new ForwardingDisk(Disk.real()) {
          @Override
          protected DiskFile around(Path path, DiskFile file) {
            return new ForwardingFile(file) {
              @Override
              public void read(ByteBuffer into, long position) throws IOException {
                if (Thread.currentThread().getName().equals("holdfast-log")) {
                  Eventually.pass(Duration.ofMillis(50));
                }
                super.read(into, position);
              }
            };
          }
        };

    try (var store =
        DurableStore.open(
            DurableStoreOptions.at(folder).disk(slow).openWait(Duration.ofSeconds(2)).build())) {
      assertEquals("v49", store.bucket("B").get("k").orElseThrow().value().utf8());
    }
  }
}
