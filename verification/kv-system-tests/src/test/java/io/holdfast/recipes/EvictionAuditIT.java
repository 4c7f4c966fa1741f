package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.support.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
@Timeout(60)
class EvictionAuditIT {
  @TempDir Path folder = Path.of("");

  @Test
  void shouldAuditAnEvictionWhateverTheNumberOfPermits() throws Exception {
    try (var server = ServerProcess.start(folder.resolve("data"), 0);
        var store = RemoteStore.connect(RemoteOptions.to(server.url()).build());
        var locks = Locks.on(store)) {
      for (int permits = 1; permits <= 3; permits++) {
        var semaphore = locks.semaphore("exports" + permits, 4);
        var _ = semaphore.acquire(permits, Duration.ofSeconds(30));

        assertTrue(semaphore.evictAsync(semaphore.statusAsync().get().holders().get(0)).get());

        String log = Files.readString(folder.resolve("data.err"));
        assertTrue(log.contains("evicted the holder of semaphore.exports" + permits), log);
      }
    }
  }
}
