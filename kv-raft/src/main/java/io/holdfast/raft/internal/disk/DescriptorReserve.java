package io.holdfast.raft.internal.disk;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import io.holdfast.raft.internal.storage.Shortage;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps a store working while its process has no file descriptor left, which is temporary and no
 * fault of the disk. An operation that cannot open a file gets one of a few spare descriptors, or
 * else waits for one. Before {@link #start} and after {@link #close}, it fails. Thread-safe.
 */
public final class DescriptorReserve extends ForwardingDisk implements AutoCloseable {
  private static final Log logger = Log.of(DescriptorReserve.class);
  private static final Path NULL_DEVICE = Path.of("/dev/null");
  private static final int SPARES = 8;
  private static final long RETRY_MILLIS = 50;

  private interface Opening<T> {
    T run() throws IOException;
  }

  private final Deque<Closeable> spares = new ArrayDeque<>();
  private final AtomicInteger waiting = new AtomicInteger();
  private boolean active;
  private boolean warned;

  public DescriptorReserve(Disk disk) {
    super(disk);
  }

  /** Sets the spare descriptors aside. */
  public synchronized void start() {
    active = true;
    refill();
  }

  @Override
  public DiskFile create(Path file) throws IOException {
    return insist(() -> super.create(file));
  }

  @Override
  public DiskFile open(Path file) throws IOException {
    return insist(() -> super.open(file));
  }

  @Override
  public List<String> list(Path folder) throws IOException {
    List<String> names = insist(() -> super.list(folder));
    refill();
    return names;
  }

  @Override
  public void createFolder(Path folder) throws IOException {
    var _ =
        insist(() -> {
          super.createFolder(folder);
          return folder;
        });
    refill();
  }

  @Override
  public void syncFolder(Path folder) throws IOException {
    var _ =
        insist(() -> {
          super.syncFolder(folder);
          return folder;
        });
    refill();
  }

  @Override
  protected DiskFile around(Path path, DiskFile file) {
    return new ForwardingFile(file) {
      // A read opens the file again after an interrupt.
      @Override
      public void read(ByteBuffer into, long position) throws IOException {
        int start = into.position();
        var _ =
            insist(() -> {
              super.read(into.position(start), position);
              return into;
            });
      }

      @Override
      public void close() throws IOException {
        super.close();
        refill();
      }
    };
  }

  private <T> T insist(Opening<T> opening) throws IOException {
    while (true) {
      try {
        return opening.run();
      } catch (FileSystemException e) {
        if (!Shortage.ofDescriptors(e) || !isActive()) {
          throw e;
        }
        if (!releaseSpare()) {
          pause();
        }
      }
    }
  }

  private synchronized boolean isActive() {
    return active;
  }

  private synchronized boolean releaseSpare() throws IOException {
    if (!warned) {
      warned = true;
      logger.warn(
          "The process has run out of file descriptors; writes may be delayed until some are"
              + " closed: raise its limit (ulimit -n)");
    }
    if (spares.isEmpty()) {
      return false;
    }
    spares.pop().close();
    return true;
  }

  /** Returns whether an operation is waiting for a descriptor. */
  boolean isWaiting() {
    return waiting.get() > 0;
  }

  private void pause() throws InterruptedIOException {
    waiting.incrementAndGet();
    try {
      Thread.sleep(RETRY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for a file descriptor");
    } finally {
      waiting.decrementAndGet();
    }
  }

  private synchronized void refill() {
    try {
      while (active && spares.size() < SPARES && Files.exists(NULL_DEVICE)) {
        spares.push(FileChannel.open(NULL_DEVICE));
      }
    } catch (IOException stillShort) {
      // The next file that is closed frees one.
    }
  }

  /** Frees the spare descriptors, and ends all waiting. */
  @Override
  public synchronized void close() {
    active = false;
    while (!spares.isEmpty()) {
      try {
        spares.pop().close();
      } catch (IOException e) {
        logger.debug("Could not close a spare file descriptor", e);
      }
    }
  }
}
