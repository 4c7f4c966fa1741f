package io.holdfast.raft.internal.disk;

import io.holdfast.raft.internal.cluster.Birth;
import io.holdfast.raft.internal.cluster.DiskSpeed;
import io.holdfast.raft.internal.listener.StorageView;
import io.holdfast.raft.internal.write.WritePath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Samples the file system every {@link #SAMPLED_EVERY}, so that no reader waits for the disk. */
public final class SampledStorageView implements StorageView {
  /** The interval between file system samples. */
  public static final Duration SAMPLED_EVERY = Duration.ofSeconds(5);

  private static final String SEGMENT = ".segment";

  private final NodeStorage storage;
  private final WritePath writes;
  private final SyncMonitor syncs;
  private volatile Sample sample;

  public SampledStorageView(NodeStorage storage, WritePath writes, SyncMonitor syncs) {
    this.syncs = syncs;
    this.storage = storage;
    this.writes = writes;
    this.sample = measure();
  }

  private record Sample(long segments, long logBytes, long usableBytes) {}

  /** Refreshes the file system figures. May block on the disk. */
  public void sample() {
    sample = measure();
  }

  private Sample measure() {
    List<Path> files = logFiles();
    long segments = files.stream().filter(file -> file.toString().endsWith(SEGMENT)).count();
    long bytes = files.stream().mapToLong(file -> Math.max(0, file.toFile().length())).sum();
    return new Sample(segments, bytes, directory().toFile().getUsableSpace());
  }

  @Override
  public Path directory() {
    Path log = storage.directory().logFolder();
    Path root = log.getParent();
    return root == null ? log : root;
  }

  @Override
  public String cluster() {
    String id = Birth.idIn(storage.directory().birth());
    return id.isEmpty() ? storage.directory().identity().clusterId() : id;
  }

  @Override
  public String directoryId() {
    return storage.directory().identity().clusterId();
  }

  @Override
  public String node() {
    return storage.directory().identity().nodeId();
  }

  @Override
  public long incarnation() {
    return storage.directory().identity().incarnation();
  }

  @Override
  public long firstIndex() {
    return storage.log().firstIndex();
  }

  @Override
  public long lastIndex() {
    return storage.log().lastIndex();
  }

  @Override
  public int waiting() {
    return writes.waiting();
  }

  @Override
  public boolean isFull() {
    return !storage.log().hasRoomAhead();
  }

  @Override
  public boolean isSlow() {
    return syncs.speed() == DiskSpeed.SLOW;
  }

  @Override
  public long segments() {
    return sample.segments();
  }

  @Override
  public long logBytes() {
    return sample.logBytes();
  }

  @Override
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
