package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G51")
class InterruptedEditTest {
  @Test
  void shouldNotOverwriteALaterWrite() throws InterruptedException {
    var time = new VirtualScheduler(1);
    try (var store = InMemoryStore.open(time)) {
      Bucket bucket = store.createBucket(BucketConfig.builder("settings").history(5).build());
      // A listing of this size waits for the scheduler.
      for (int i = 0; i < 2_000; i++) {
        bucket.put("k" + i, "v");
      }
      ConfigEdit edit = ConfigWriter.on(bucket).edit().put("limit", "edited");

      Thread.currentThread().interrupt();
      assertThrows(InterruptedException.class, edit::commit);
      var _ = bucket.putAsync("limit", Bytes.utf8("later"));
      time.advance(Duration.ofMillis(1));

      assertEquals("later", bucket.get("limit").orElseThrow().value().utf8());
      assertEquals(2, bucket.history("limit").items().size());
    }
  }
}
