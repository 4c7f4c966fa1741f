package io.holdfast.raft.internal.store;

import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The real disk, but it fails, fills up or hangs when told to. Thread-safe: its switches are
 * volatile, and its monitor guards the sizes and the capacity.
 */
final class FaultyDisk extends ForwardingDisk {
  private final AtomicLong syncs = new AtomicLong();
  private final Set<Path> open = ConcurrentHashMap.newKeySet();
  private volatile boolean failing;
  private volatile boolean full;
  private final Set<String> callers = ConcurrentHashMap.newKeySet();
  private volatile CountDownLatch readGate = new CountDownLatch(0);
  private volatile boolean holdsWrites;
  private volatile String heldNameEnd = "";
  private volatile CountDownLatch gate = new CountDownLatch(0);
  private volatile CountDownLatch held = new CountDownLatch(1);

  private final Map<Path, Long> sizes = new HashMap<>();
  private boolean limited;
  private long capacity;

  /** Creates a disk with the real disk's free space. */
  FaultyDisk() {
    super(Disk.real());
  }

  public static FaultyDisk withCapacity(long bytes) {
    var disk = new FaultyDisk();
    disk.capacity(bytes);
    return disk;
  }

  /** Every sync from now on fails. */
  void failSyncs() {
    failing = true;
  }

  /** New files get no space while this is on. */
  void full(boolean on) {
    full = on;
  }

  /** Syncs wait from now on until the latch opens. */
  void holdSyncs(CountDownLatch until) {
    holdSyncs("", until);
  }

  /** Blocks the syncs of files with this name suffix until the latch opens. */
  void holdSyncs(String nameEnd, CountDownLatch until) {
    heldNameEnd = nameEnd;
    held = new CountDownLatch(1);
    gate = until;
  }

  /** Writes wait from now on until the latch opens, as on a frozen file system. */
  void holdWrites(CountDownLatch until) {
    gate = until;
    holdsWrites = true;
  }

  /** Reads wait from now on until the latch opens. */
  void holdReads(CountDownLatch until) {
    readGate = until;
  }

  /** Returns the names of the threads that have read, written or synced a file. */
  Set<String> callers() {
    return Set.copyOf(callers);
  }

  /** Waits until a sync waits. */
  void awaitHeldSync() {
    try {
      held.await();
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted while waiting for a sync", e);
    }
  }

  /**
   * Waits until {@code file} has been filled and closed, as the log does ahead of need on a thread
   * of its own. The test's time-out bounds it.
   */
  void awaitFilled(Path file) {
    while (open.contains(file) || file.toFile().length() == 0) {
      Thread.onSpinWait();
    }
  }

  long syncs() {
    return syncs.get();
  }

  /** Limits the total size of the files, as if another program took or freed space. */
  synchronized void capacity(long bytes) {
    capacity = bytes;
    limited = true;
  }

  synchronized long used() {
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  private synchronized void grow(Path path, long size) throws NoSpaceException {
    long growth = size - sizes.getOrDefault(path, 0L);
    if (limited && growth > 0 && used() + growth > capacity) {
      throw new NoSpaceException("No space left, as told", new IOException("planted"));
    }
    sizes.merge(path, size, Math::max);
  }

  @Override
  public synchronized long usableBytes(Path folder) {
    return limited ? Math.max(0, capacity - used()) : super.usableBytes(folder);
  }

  @Override
  public synchronized void rename(Path from, Path to) throws IOException {
    super.rename(from, to);
    Long size = sizes.remove(from);
    if (size != null) {
      sizes.put(to, size);
    }
  }

  @Override
  public synchronized void delete(Path file) throws IOException {
    super.delete(file);
    sizes.remove(file);
  }

  @Override
  public DiskFile create(Path file) throws IOException {
    return new FaultyFile(file, super.create(file), true);
  }

  @Override
  public DiskFile open(Path file) throws IOException {
    return new FaultyFile(file, super.open(file), false);
  }

  private final class FaultyFile extends ForwardingFile {
    private final Path path;
    private final boolean growing;

    FaultyFile(Path path, DiskFile file, boolean growing) {
      super(file);
      this.path = path;
      this.growing = growing;
      open.add(path);
    }

    @Override
    public void close() throws IOException {
      super.close();
      open.remove(path);
    }

    @Override
    public void read(ByteBuffer into, long position) throws IOException {
      callers.add(Thread.currentThread().getName());
      await(readGate);
      super.read(into, position);
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
      callers.add(Thread.currentThread().getName());
      if (holdsWrites) {
        await(gate);
      }
      if (growing && full) {
        throw new NoSpaceException("no space left, as told", new IOException("planted"));
      }
      grow(path, position + from.remaining());
      super.write(from, position);
    }

    @Override
    public void sync() throws IOException {
      callers.add(Thread.currentThread().getName());
      if (!holdsWrites && path.toString().endsWith(heldNameEnd)) {
        await(gate);
      }
      if (failing) {
        throw new IOException("planted failure of a sync");
      }
      syncs.incrementAndGet();
      super.sync();
    }

    private void await(CountDownLatch until) throws IOException {
      if (until.getCount() > 0) {
        held.countDown();
      }
      try {
        until.await();
      } catch (InterruptedException e) {
        throw new IOException("interrupted", e);
      }
    }
  }
}
