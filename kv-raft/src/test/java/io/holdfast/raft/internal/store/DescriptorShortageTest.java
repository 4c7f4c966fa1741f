package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.BucketConfig;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("G35")
@Tag("extended")
class DescriptorShortageTest {
  @TempDir Path folder = Path.of("");

  private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
  private final AtomicInteger refusals = new AtomicInteger();
  private volatile boolean exhausted;

  @Test
  void shouldKeepWritingWhileNoFileCanBeOpened() throws Exception {
    var options = DurableStoreOptions.at(folder).disk(new ShortDisk()).onFatal(fatal::add).build();
    try (var store = DurableStore.open(options)) {
      var bucket = store.createBucket(BucketConfig.of("B"));

      exhausted = true;
      Eventually.until(
          Duration.ofSeconds(30),
          "more refusals than there are spare descriptors",
          () -> bucket.put("k", "during") > 0 && refusals.get() > 10);
      exhausted = false;

      bucket.put("k", "after");
    }

    assertEquals(List.of(), fatal);
    try (var store = DurableStore.open(options)) {
      assertEquals("after", store.bucket("B").get("k").orElseThrow().value().utf8());
    }
  }

  private final class ShortDisk extends ForwardingDisk {
    ShortDisk() {
      super(Disk.real());
    }

    private Path checked(Path path) throws IOException {
      if (exhausted) {
        refusals.incrementAndGet();
        throw new FileSystemException(path.toString(), null, "Too many open files");
      }
      return path;
    }

    @Override
    public DiskFile create(Path file) throws IOException {
      return super.create(checked(file));
    }

    @Override
    public DiskFile open(Path file) throws IOException {
      return super.open(checked(file));
    }

    @Override
    public void syncFolder(Path path) throws IOException {
      super.syncFolder(checked(path));
    }
  }
}
