package io.holdfast.raft.internal.storage;

import io.holdfast.kv.internal.ServerMessages;
import io.holdfast.raft.internal.storage.Disk.DiskFile;
import io.holdfast.raft.internal.storage.Disk.NoSpaceException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file with separate read and write channels, because an interrupt closes the channel in use. The
 * read channel is then reopened. The write channel is not, since the result of an interrupted sync
 * is unknown; instead, a pending interrupt is deferred during writes. Thread-safe.
 */
final class ChannelFile implements DiskFile {
  private final Path file;
  private final FileChannel writing;
  private volatile FileChannel reading;
  private volatile boolean closed;

  ChannelFile(Path file, FileChannel writing) throws IOException {
    this.file = file;
    this.writing = writing;
    try {
      this.reading = FileChannel.open(file, StandardOpenOption.READ);
    } catch (IOException e) {
      writing.close();
      throw e;
    }
  }

  /** An I/O action that must not be interrupted. */
  interface Action {
    void run() throws IOException;
  }

  /** Clears the interrupt flag while running an action, then restores it. */
  static void withoutInterrupt(Action action) throws IOException {
    boolean interrupted = Thread.interrupted();
    try {
      action.run();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public long size() throws IOException {
    return writing.size();
  }

  @Override
  public void read(ByteBuffer into, long position) throws IOException {
    boolean interrupted = false;
    int start = into.position();
    try {
      while (true) {
        try {
          readFully(into, position);
          return;
        } catch (ClosedByInterruptException e) {
          interrupted |= Thread.interrupted();
          reopen();
        } catch (ClosedChannelException e) {
          if (closed) {
            throw e;
          }
          reopen(); // closed by another reader's interrupt
        }
        into.position(start);
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void readFully(ByteBuffer into, long position) throws IOException {
    var channel = reading;
    long at = position;
    while (into.hasRemaining()) {
      int count = channel.read(into, at);
      if (count < 0) {
        throw new EOFException(file + " ends at byte " + at);
      }
      at += count;
    }
  }

  private synchronized void reopen() throws IOException {
    if (!closed && !reading.isOpen()) {
      reading = FileChannel.open(file, StandardOpenOption.READ);
    }
  }

  @Override
  public void write(ByteBuffer from, long position) throws IOException {
    try {
      withoutInterrupt(() -> writeFully(from, position));
    } catch (IOException e) {
      throw outOfSpace(e, from.remaining())
          ? new NoSpaceException(ServerMessages.NO_SPACE + " left for " + file, e)
          : e;
    }
  }

  private void writeFully(ByteBuffer from, long position) throws IOException {
    long at = position;
    while (from.hasRemaining()) {
      at += writing.write(from, at);
    }
  }

  /** Also checks free space, because the error message may be localized. */
  private boolean outOfSpace(IOException failure, long wanted) {
    if (Shortage.ofSpace(failure)) {
      return true;
    }
    try {
      return Files.getFileStore(file).getUsableSpace() < wanted;
    } catch (IOException e) {
      failure.addSuppressed(e);
      return false;
    }
  }

  @Override
  public void sync() throws IOException {
    withoutInterrupt(() -> writing.force(false));
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    try {
      writing.close();
    } finally {
      reading.close();
    }
  }
}
