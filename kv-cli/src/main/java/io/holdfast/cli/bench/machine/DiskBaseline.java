package io.holdfast.cli.bench.machine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.HdrHistogram.Histogram;

/**
 * Measures the disk's raw sync rate with 4 KiB overwrites of a preallocated file, each followed by
 * fdatasync. This is the upper bound for a sequential durable writer. Not thread-safe.
 */
public final class DiskBaseline implements AutoCloseable {
  private static final int BLOCK = 4_096;
  private static final int BLOCKS = 1_024;

  private final FileChannel file;
  private final ByteBuffer block = ByteBuffer.allocateDirect(BLOCK);
  private final String fileSystem;
  private long next;

  /** Prepares a file of 4 MiB in {@code directory}. */
  public DiskBaseline(Path directory) throws IOException {
    this.fileSystem = Files.getFileStore(directory).type();
    this.file =
        FileChannel.open(
            directory.resolve("disk-floor"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    for (int i = 0; i < BLOCKS; i++) {
      write();
    }
    file.force(true);
  }

  /**
   * One measurement.
   *
   * @param perSecond sequential synced writes per second
   * @param p50Micros the median latency
   * @param p99Micros the 99th percentile latency
   */
  public record Sample(double perSecond, double p50Micros, double p99Micros) {}

  /** Measures synced writes for the given time. */
  public Sample measure(Duration length) throws IOException {
    var latencies = new Histogram(Duration.ofMinutes(1).toNanos(), 3);
    long start = System.nanoTime();
    long end = start + length.toNanos();
    long now = start;
    while (now - end < 0) {
      write();
      file.force(false);
      long done = System.nanoTime();
      latencies.recordValue(done - now);
      now = done;
    }
    return new Sample(
        latencies.getTotalCount() / ((now - start) / 1e9),
        latencies.getValueAtPercentile(50) / 1e3,
        latencies.getValueAtPercentile(99) / 1e3);
  }

  private void write() throws IOException {
    block.clear();
    long position = next++ % BLOCKS * BLOCK;
    while (block.hasRemaining()) {
      position += file.write(block, position);
    }
  }

  /** Returns the file system type, such as {@code ext4}. */
  public String fileSystem() {
    return fileSystem;
  }

  /** Returns whether the file system is in memory, where fsync costs nothing. */
  public boolean inMemory() {
    return fileSystem.equals("tmpfs") || fileSystem.equals("ramfs");
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
