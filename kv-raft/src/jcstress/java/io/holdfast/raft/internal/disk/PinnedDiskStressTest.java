package io.holdfast.raft.internal.disk;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.holdfast.raft.internal.storage.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Tests that a segment which the log deletes during a scrub does not count as lost. */
@JCStressTest
@Outcome(id = "0", expect = ACCEPTABLE, desc = "no loss is reported")
@Outcome(expect = FORBIDDEN, desc = "a compaction stops the node")
@State
public class PinnedDiskStressTest {
  private static final Path ROOT = Path.of(System.getProperty("java.io.tmpdir"));

  private final PinnedDisk disk = new PinnedDisk(Disk.real(), ROOT);
  private final Path segment =
      ROOT.resolve("holdfast" + ThreadLocalRandom.current().nextLong() + ".segment");
  private int losses;

  /** Also creates the file, so that an unused state leaves none behind. */
  @Actor
  public void compaction() {
    try {
      disk.create(segment).close();
      disk.delete(segment);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Actor
  public void scrub() {
    try {
      disk.open(segment).close();
    } catch (NoSuchFileException absent) {
      // It came before the creation or after the deletion.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    pollTwice();
  }

  @Arbiter
  public void check(I_Result result) {
    pollTwice();
    result.r1 = losses;
  }

  private void pollTwice() {
    disk.poll(loss -> losses++);
    disk.poll(loss -> losses++);
  }
}
