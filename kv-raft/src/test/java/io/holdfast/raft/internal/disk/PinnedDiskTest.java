package io.holdfast.raft.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PinnedDiskTest {
  private final List<Throwable> losses = new ArrayList<>();
  @TempDir Path root;
  private PinnedDisk pinned;

  @BeforeEach
  void pin() {
    pinned = new PinnedDisk(new SlowDeletion(), root);
  }

  @Test
  void shouldNotReportASegmentThatIsReadDuringItsSlowDeletion() throws IOException {
    Path segment = root.resolve("1.segment");
    pinned.create(segment).close();

    pinned.delete(segment);

    assertEquals(List.of(), losses);
  }

  /** A scrub opens the file just before it goes, and the call lasts for two polls. */
  private final class SlowDeletion extends ForwardingDisk {
    SlowDeletion() {
      super(Disk.real());
    }

    @Override
    public void delete(Path file) throws IOException {
      pinned.open(file).close();
      super.delete(file);
      pinned.poll(losses::add);
      pinned.poll(losses::add);
    }
  }
}
