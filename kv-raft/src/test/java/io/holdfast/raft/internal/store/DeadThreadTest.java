package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.StoreClosedException;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeadThreadTest {
  @TempDir Path folder = Path.of("");

  /** Like an exhausted heap, this also defeats the attempt to report it. */
  private static final class UnreportableError extends OutOfMemoryError {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new OutOfMemoryError("planted");
    }
  }

  @Test
  void shouldStopWhenALogThreadDiesWithoutReportingIt() {
    var fatal = new CompletableFuture<Throwable>();
    var disk =
        new ForwardingDisk(Disk.real()) {
          @Override
          public long usableBytes(Path at) {
            if (Thread.currentThread().getName().equals("holdfast-log-keeper")) {
              throw new UnreportableError();
            }
            return super.usableBytes(at);
          }
        };

    try (var store =
        DurableStore.open(
            DurableStoreOptions.at(folder).disk(disk).onFatal(fatal::complete).build())) {
      Throwable failure = Eventually.within(Duration.ofSeconds(30), fatal);

      assertTrue(failure.toString().contains("thread has died"), failure::toString);
      assertThrows(StoreClosedException.class, store::buckets);
    }
  }
}
