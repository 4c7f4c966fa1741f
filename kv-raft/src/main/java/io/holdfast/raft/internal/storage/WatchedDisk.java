package io.holdfast.raft.internal.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks pending disk calls so that a hung one can be reported (guarantee G17).
 *
 * <p>Time advances only through {@link #pass}, which lets the caller exclude process pauses.
 * Thread-safe.
 */
public final class WatchedDisk extends ForwardingDisk {
  private final Set<Call> calls = ConcurrentHashMap.newKeySet();
  private volatile long now;

  /** Creates a disk that monitors {@code disk}. */
  public WatchedDisk(Disk disk) {
    super(disk);
  }

  /** A pending operation, compared by identity. */
  public static final class Call {
    private final String what;
    private final Path file;
    private final long since;

    private Call(String what, Path file, long since) {
      this.what = what;
      this.file = file;
      this.since = since;
    }

    /** Returns the operation name, such as {@code sync}. */
    public String what() {
      return what;
    }

    /** Returns the affected file or directory. */
    public Path file() {
      return file;
    }
  }

  /** Advances the clock. Calls must not overlap. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes it
  public void pass(Duration time) {
    now += time.toNanos();
  }

  /** Returns the pending operations. */
  public List<Call> underWay() {
    return List.copyOf(calls);
  }

  /** Returns an operation's duration, as measured by {@link #pass}. */
  public Duration age(Call call) {
    return Duration.ofNanos(now - call.since);
  }

  /**
   * Returns whether a call has been pending for {@code limit}. The sync of a snapshot does not
   * count, since a large one is slow on any disk and no write waits for it.
   */
  public boolean isStalledFor(Duration limit) {
    for (Call call : calls) {
      if (now - call.since >= limit.toNanos()
          && !(call.what.equals("sync") && call.file.endsWith(SnapshotFolder.DRAFT))) {
        return true;
      }
    }
    return false;
  }

  private interface Query<T, X extends Exception> {
    T run() throws X;
  }

  private interface Step {
    void run() throws IOException;
  }

  private <T, X extends Exception> T asking(String what, Path file, Query<T, X> step) throws X {
    var call = begin(what, file);
    try {
      return step.run();
    } finally {
      calls.remove(call);
    }
  }

  private void watching(String what, Path file, Step step) throws IOException {
    var call = begin(what, file);
    try {
      step.run();
    } finally {
      calls.remove(call);
    }
  }

  private Call begin(String what, Path file) {
    var call = new Call(what, file, now);
    calls.add(call);
    return call;
  }

  @Override
  public DiskFile create(Path file) throws IOException {
    return asking("create", file, () -> super.create(file));
  }

  @Override
  public DiskFile open(Path file) throws IOException {
    return asking("open", file, () -> super.open(file));
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return asking("lookup", path, () -> super.exists(path));
  }

  @Override
  public List<String> list(Path folder) throws IOException {
    return asking("lookup", folder, () -> super.list(folder));
  }

  @Override
  public long usableBytes(Path folder) {
    return asking("lookup", folder, () -> super.usableBytes(folder));
  }

  @Override
  protected DiskFile around(Path path, DiskFile file) {
    return new WatchedFile(path, file);
  }

  @Override
  public void createFolder(Path folder) throws IOException {
    watching("create", folder, () -> super.createFolder(folder));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    watching("rename", to, () -> super.rename(from, to));
  }

  @Override
  public void delete(Path file) throws IOException {
    watching("delete", file, () -> super.delete(file));
  }

  @Override
  public void syncFolder(Path folder) throws IOException {
    watching("sync", folder, () -> super.syncFolder(folder));
  }

  private final class WatchedFile extends ForwardingFile {
    private final Path path;

    WatchedFile(Path path, DiskFile file) {
      super(file);
      this.path = path;
    }

    @Override
    public long size() throws IOException {
      return asking("lookup", path, super::size);
    }

    @Override
    public void read(ByteBuffer into, long position) throws IOException {
      watching("read", path, () -> super.read(into, position));
    }

    @Override
    public void close() throws IOException {
      watching("close", path, super::close);
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
      watching("write", path, () -> super.write(from, position));
    }

    @Override
    public void sync() throws IOException {
      watching("sync", path, super::sync);
    }
  }
}
