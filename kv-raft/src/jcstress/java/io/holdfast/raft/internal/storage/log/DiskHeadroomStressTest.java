package io.holdfast.raft.internal.storage.log;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import io.holdfast.raft.internal.storage.NoFile;
import io.holdfast.raft.internal.storage.StorageScope;
import java.nio.file.Path;
import java.util.List;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.Z_Result;

/** Tests that the free space is right when a check races with a truncation. */
@JCStressTest
@Outcome(id = "true", expect = ACCEPTABLE, desc = "space is available")
@Outcome(id = "false", expect = FORBIDDEN, desc = "still full after space was freed")
@State
public class DiskHeadroomStressTest {
  static final int SEGMENT = 8 << 10;

  private static final Path FOLDER = Path.of("log");

  private final TellingDisk disk = new TellingDisk(SEGMENT);
  private final DiskHeadroom room =
      new DiskHeadroom(
          FOLDER,
          LogOptions.in(StorageScope.standalone().over(disk)).segmentBytes(SEGMENT),
          List.of(new Segment(FOLDER, new NoFile(), new SegmentHeader(0, 1, SEGMENT, 1, 1))));

  /** A disk whose reported space the test sets. */
  static final class TellingDisk extends ForwardingDisk {
    private volatile long usable;

    TellingDisk(long usable) {
      super(Disk.real());
      this.usable = usable;
    }

    void usable(long bytes) {
      usable = bytes;
    }

    @Override
    public long usableBytes(Path folder) {
      return usable;
    }
  }

  @Actor
  public void keeper() {
    room.taken(false, 0); // decides like a poll, without the cost of an exception
  }

  @Actor
  public void truncation() {
    disk.usable(2 * SEGMENT);
    room.freed(SEGMENT);
  }

  @Arbiter
  public void check(Z_Result result) {
    result.r1 = room.exists();
  }
}
