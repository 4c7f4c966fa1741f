package io.holdfast.raft.internal.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.raft.internal.disk.SampledStorageView;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.store.DurableStore;
import io.holdfast.raft.internal.store.SteppedScheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
class StorageViewTest {
  private final SteppedScheduler scheduler = new SteppedScheduler();

  @TempDir Path folder;

  @AfterEach
  void endThreads() {
    scheduler.close();
  }

  @Test
  void shouldQueryTheFileSystemOnlyInTheBackground() throws IOException {
    var opened = new AtomicReference<SampledStorageView>();
    StorageListener listener =
        new StorageListener() {
          @Override
          public void opened(StorageView view) {
            opened.set((SampledStorageView) view);
          }
        };
    var options =
        DurableStoreOptions.at(folder)
            .scheduler(scheduler)
            .diskLimits(SteppedScheduler.ANY_DISK)
            .listener(listener);
    try (var store = DurableStore.open(options.build())) {
      SampledStorageView view = Objects.requireNonNull(opened.get());
      long segments = view.segments();
      assertTrue(segments >= 1);
      assertTrue(view.logBytes() > 0 && view.usableBytes() > 0);
      Path another = Files.createFile(folder.resolve("log").resolve("another.segment"));

      assertEquals(segments, view.segments(), "a page must not wait for the disk");
      scheduler.advance(SampledStorageView.SAMPLED_EVERY);
      assertEquals(segments + 1, view.segments());

      Files.delete(another);
      assertTrue(store.readiness().join() == null);
    }
  }
}
