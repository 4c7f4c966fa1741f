package io.holdfast.raft.internal.disk;

import io.holdfast.kv.internal.PinnedPath;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.Disk.DiskFile;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import io.holdfast.raft.internal.storage.StorageFaultException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Refuses every change once the data directory's path leads elsewhere, because the files there
 * belong to another store. Also notices a log segment that was deleted while open. Thread-safe.
 */
public final class PinnedDisk extends ForwardingDisk {
  private final Path root;
  private final Map<Path, PinnedPath> segments = new ConcurrentHashMap<>();

  /** Set when the opening thread first opens a file, since the directory may not exist before. */
  private volatile @Nullable PinnedPath directory;

  private boolean suspected;

  public PinnedDisk(Disk disk, Path root) {
    super(disk);
    this.root = root;
  }

  /**
   * Reports a loss that two calls in a row have seen, so that a link may be recreated. Calls must
   * not overlap.
   */
  public void poll(Consumer<? super StorageFaultException> stop) {
    String loss = isReplaced() ? replaced() : lostSegment();
    if (loss != null && suspected) {
      stop.accept(new StorageFaultException(loss, new FileNotFoundException(loss)));
    }
    suspected = loss != null;
  }

  private @Nullable String lostSegment() {
    for (var segment : segments.entrySet()) {
      // The log itself may have deleted it since the iteration began.
      PinnedPath pin = segment.getValue();
      if (pin.isReplaced() && pin.equals(segments.get(segment.getKey()))) {
        return ("the log segment %s was deleted or replaced while the node was running: replace a"
                + " cluster node with 'holdfast cluster heal', and restore a standalone server from a backup")
            .formatted(segment.getKey());
      }
    }
    return null;
  }

  private boolean isReplaced() {
    PinnedPath pinned = directory;
    return pinned != null && pinned.isReplaced();
  }

  private String replaced() {
    return ("the data directory %s was deleted, moved, replaced or mounted over while the node was running:"
            + " put the right one in place before a restart. If it is gone, replace a cluster node with"
            + " 'holdfast cluster heal', and restore a standalone server from a backup")
        .formatted(root);
  }

  private void check() throws IOException {
    if (isReplaced()) {
      throw new FileNotFoundException(replaced());
    }
  }

  @Override
  protected DiskFile around(Path path, DiskFile file) {
    if (directory == null) {
      directory = PinnedPath.of(root);
    }
    if (path.toString().endsWith(".segment")) {
      segments.computeIfAbsent(path, PinnedPath::of);
    }
    return file;
  }

  @Override
  public DiskFile create(Path file) throws IOException {
    check();
    return super.create(file);
  }

  @Override
  public DiskFile open(Path file) throws IOException {
    check();
    return super.open(file);
  }

  @Override
  public void createFolder(Path folder) throws IOException {
    check();
    super.createFolder(folder);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    check();
    segments.remove(from);
    segments.remove(to);
    super.rename(from, to);
  }

  @Override
  public void delete(Path file) throws IOException {
    check();
    // Keeps a reader from pinning the file again, or a slow call would look like a loss.
    segments.put(file, PinnedPath.NONE);
    try {
      super.delete(file);
    } finally {
      segments.remove(file);
    }
  }
}
