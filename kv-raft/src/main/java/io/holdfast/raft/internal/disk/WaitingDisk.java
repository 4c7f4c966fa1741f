package io.holdfast.raft.internal.disk;

import io.holdfast.kv.internal.ServerMessages;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.engine.SpaceWait;
import io.holdfast.raft.internal.storage.DiskFullException;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Waits out the shortages that the storage cannot refuse half way: a lack of descriptors, and a
 * lack of space to overwrite or delete a file, which a copy-on-write file system needs. Before
 * {@link #start} and after {@link #close}, such an operation fails. Thread-safe.
 */
public final class WaitingDisk extends ForwardingDisk implements AutoCloseable {
  private final DescriptorReserve descriptors;
  private volatile @Nullable SpaceWait space;

  public WaitingDisk(DescriptorReserve descriptors) {
    super(descriptors);
    this.descriptors = descriptors;
  }

  /** From now on, operations wait, and {@code replica} is notified of a full disk. */
  public void start(Replica replica) {
    space = new SpaceWait(replica);
    descriptors.start();
  }

  public boolean lacksDescriptors() {
    return descriptors.isWaiting();
  }

  /** Only new files grow, and their writers discard them if there is no space. */
  @Override
  public DiskFile open(Path file) throws IOException {
    return new ForwardingFile(super.open(file)) {
      @Override
      public void write(ByteBuffer from, long position) throws IOException {
        int start = from.position();
        awaitSpace(file, repeated -> super.write(from.position(start), position));
      }
    };
  }

  @Override
  public void delete(Path file) throws IOException {
    awaitSpace(file, repeated -> super.delete(file));
  }

  private void awaitSpace(Path file, SpaceWait.Write<IOException> change) throws IOException {
    SpaceWait wait = space;
    if (wait == null) {
      change.run(false);
      return;
    }
    try {
      wait.retry(repeated -> {
        try {
          change.run(repeated);
        } catch (NoSpaceException e) {
          throw new DiskFullException(
              ServerMessages.NO_SPACE + " to change " + file + ": free space to resume writes", e);
        }
      });
    } catch (DiskFullException closing) {
      throw new NoSpaceException(ServerMessages.NO_SPACE + " left for " + file, closing);
    }
  }

  @Override
  public void close() {
    SpaceWait wait = space;
    if (wait != null) {
      wait.stop();
    }
    descriptors.close();
  }
}
