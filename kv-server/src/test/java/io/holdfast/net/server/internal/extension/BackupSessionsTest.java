package io.holdfast.net.server.internal.extension;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.backup.BackupFormat;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.internal.json.JsonFields;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class BackupSessionsTest {
  private final ThreadScheduler scheduler = ThreadScheduler.create("backup-test");
  private final LocalStore store = MemoryStore.open(scheduler);

  @AfterEach
  void close() {
    store.close();
    scheduler.close();
  }

  @Test
  void shouldServeAPointInTimeBackupInRetryableChunks() throws Exception {
    Bucket bucket = store.createBucket(BucketConfig.of("B"));
    bucket.put("k", "v".repeat(1000));
    var expected = new ByteArrayOutputStream();
    BackupFormat.write(Waiting.on(store.capture())::writeTo, expected);
    var sessions = new BackupSessions(store, scheduler, 200, Duration.ofSeconds(10));
    String id = JsonFields.parse(Waiting.on(sessions.start())).text("id");
    bucket.put("k", "later");

    assertThrows(InvalidArgumentException.class, () -> Waiting.on(sessions.read(id, 5)));
    var received = new ByteArrayOutputStream();
    while (received.size() < expected.size()) {
      Bytes reply = Waiting.on(sessions.read(id, received.size()));
      assertEquals(reply, Waiting.on(sessions.read(id, received.size())));
      received.write(JsonFields.parse(reply).bytes("data").toArray());
    }

    assertArrayEquals(expected.toByteArray(), received.toByteArray());
    assertEquals(
        Bytes.EMPTY,
        JsonFields.parse(Waiting.on(sessions.read(id, received.size()))).bytes("data"));
  }

  @Test
  void shouldLimitConcurrentBackupsAndExpireAbandonedOnes() throws Exception {
    var workers = new ArrayList<Runnable>();
    var sessions = new BackupSessions(store, workers::add, 200, Duration.ofMillis(1));
    String id = JsonFields.parse(Waiting.on(sessions.start())).text("id");
    Waiting.on(sessions.start());
    assertThrows(OverloadedException.class, () -> Waiting.on(sessions.start()));

    workers.get(0).run();

    assertThrows(UnavailableException.class, () -> Waiting.on(sessions.read(id, 0)));
    assertTrue(JsonFields.parse(Waiting.on(sessions.start())).has("id"));
  }
}
