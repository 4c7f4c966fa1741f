package io.holdfast.raft;

import io.holdfast.kv.Internal;
import io.holdfast.raft.cluster.Birth;
import io.holdfast.raft.cluster.DiskSpeed;
import io.holdfast.raft.internal.disk.NodeStorage;
import io.holdfast.raft.internal.disk.SyncMonitor;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.write.WritePath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Storage statistics for metrics and status endpoints. Thread-safe and non-blocking: file system
 * figures are sampled every {@link #SAMPLED_EVERY}, so they remain available, but stale, while the
 * disk hangs.
 */
public final class StorageView {
  /** The interval between file system samples. */
  public static final Duration SAMPLED_EVERY = Duration.ofSeconds(5);

  private static final String SEGMENT = ".segment";

  private final NodeStorage storage;
  private final WritePath writes;
  private final SyncMonitor syncs;
  private volatile Sample sample;

  StorageView(NodeStorage storage, WritePath writes, SyncMonitor syncs) {
    this.syncs = syncs;
    this.storage = storage;
    this.writes = writes;
    this.sample = measure();
  }

  private record Sample(long segments, long logBytes, long usableBytes) {}

  /** Refreshes the file system figures. May block on the disk. */
  void sample() {
    sample = measure();
  }

  private Sample measure() {
    List<Path> files = logFiles();
    long segments = files.stream().filter(file -> file.toString().endsWith(SEGMENT)).count();
    long bytes = files.stream().mapToLong(file -> Math.max(0, file.toFile().length())).sum();
    return new Sample(segments, bytes, directory().toFile().getUsableSpace());
  }

  /** Returns the data directory. */
  public Path directory() {
    Path log = storage.directory().logFolder();
    Path root = log.getParent();
    return root == null ? log : root;
  }

  /**
   * Locates the subdirectory for the NATS server's own files.
   *
   * @param directory the data directory
   * @return the path, which may not exist
   */
  public static Path serverFolder(Path directory) {
    return DataDirectory.serverFolder(directory);
  }

  /** Returns the cluster ID, or the directory's ID until the cluster has bootstrapped. */
  public String cluster() {
    String id = Birth.idIn(storage.directory().birth());
    return id.isEmpty() ? storage.directory().identity().clusterId() : id;
  }

  /** Returns the directory's ID, which a standalone store keeps when it becomes a cluster. */
  @Internal
  public String directoryId() {
    return storage.directory().identity().clusterId();
  }

  /** Returns the node's stored ID, such as {@code node-1}. */
  public String node() {
    return storage.directory().identity().nodeId();
  }

  /** Returns the number of times this node has been replaced with an empty directory. */
  public long incarnation() {
    return storage.directory().identity().incarnation();
  }

  /** Returns the first log index, or the next index if the log is empty. */
  public long firstIndex() {
    return storage.log().firstIndex();
  }

  /** Returns the last log index, or {@code firstIndex() - 1} if the log is empty. */
  public long lastIndex() {
    return storage.log().lastIndex();
  }

  /** Returns the number of accepted commands that have not completed. */
  public int waiting() {
    return writes.waiting();
  }

  /** Returns whether writes that need space are being rejected. Reads are unaffected. */
  public boolean isFull() {
    return !storage.log().hasRoomAhead();
  }

  /** Returns whether the disk is slow, by the rule that a cluster's status uses. */
  public boolean isSlow() {
    return syncs.speed() == DiskSpeed.SLOW;
  }

  /** Returns the number of log segment files. */
  public long segments() {
    return sample.segments();
  }

  /** Returns the size of the log files in bytes, including the preallocated segment. */
  public long logBytes() {
    return sample.logBytes();
  }

  /** Returns the disk space available to this process, in bytes. */
  public long usableBytes() {
    return sample.usableBytes();
  }

  private List<Path> logFiles() {
    try (var files = Files.list(storage.directory().logFolder())) {
      return files.toList();
    } catch (IOException e) {
      return List.of();
    }
  }
}
