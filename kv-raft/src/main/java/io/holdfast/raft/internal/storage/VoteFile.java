package io.holdfast.raft.internal.storage;

import io.holdfast.kv.StoreClosedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Persists the Raft term and vote in an atomically replaced file. Thread-safe.
 *
 * <p>A missing or corrupt file is an error, with no fallback, because a node that loses its vote
 * could vote twice (guarantee G13).
 */
public final class VoteFile implements AutoCloseable {
  private static final String NAME = "vote";
  private static final String RESERVE = "reserve";
  private static final long MAGIC = 0x686F6C64_766F7465L; // "holdvote"
  private static final int VERSION = 1;

  private final Path folder;
  private final Path path;
  private final AtomicFile file;
  private final DiskReserve reserve;
  private final FaultLatch latch;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile Vote current;
  private boolean closed; // guarded by the lock

  private VoteFile(
      Path folder, AtomicFile file, DiskReserve reserve, FaultLatch latch, Vote current) {
    this.folder = folder;
    this.path = folder.resolve(NAME);
    this.file = file;
    this.reserve = reserve;
    this.latch = latch;
    this.current = current;
  }

  /**
   * The Raft term and vote.
   *
   * @param term the term, at least 0
   * @param votedFor the candidate's ID, or empty if no vote was cast
   */
  public record Vote(long term, String votedFor) {
    /** Before the first term. */
    public static final Vote NONE = new Vote(0, "");

    /** Checks the term's range. */
    public Vote {
      if (term < 0) {
        throw new IllegalArgumentException("vote in term " + term + ", expected 0 or more");
      }
    }
  }

  /**
   * Opens the vote file, creating it with {@link Vote#NONE} if the scope allows.
   *
   * @throws DamagedFileException if it is corrupt, or missing but required
   * @throws StorageFaultException if the disk fails
   */
  public static VoteFile open(Path folder, StorageScope scope) {
    var latch = new FaultLatch(scope.onFault());
    var path = folder.resolve(NAME);
    try {
      scope.disk().createFolder(folder);
    } catch (IOException e) {
      throw latch.failed("creating a directory", folder, e);
    }
    var file = new AtomicFile(path, MAGIC, VERSION, scope, latch);
    var vote = Vote.NONE;
    if (file.exists()) {
      vote = decode(path, file.read());
      file.settle();
    } else if (scope.presence() == Presence.REQUIRED) {
      throw missing(path);
    } else {
      file.write(encode(vote));
    }
    var reserve = new DiskReserve(folder.resolve(RESERVE), scope.disk(), latch);
    reserve.reserve();
    return new VoteFile(folder, file, reserve, latch, vote);
  }

  /**
   * Reads the vote without modifying anything. Returns {@link Vote#NONE} if the file is
   * legitimately absent.
   */
  public static Vote inspect(Path folder, StorageScope scope) {
    var path = folder.resolve(NAME);
    var file = new AtomicFile(path, MAGIC, VERSION, scope, new FaultLatch(scope.onFault()));
    if (!file.exists()) {
      if (scope.presence() == Presence.REQUIRED) {
        throw missing(path);
      }
      return Vote.NONE;
    }
    return decode(path, file.read());
  }

  private static DamagedFileException missing(Path path) {
    return new DamagedFileException(
        path, 0, "the vote file is missing from an initialized directory");
  }

  /**
   * Detects a stale vote file. A term is always persisted here before its entries (guarantee G13).
   *
   * @param storedTerm the highest term in the log or snapshot
   * @throws DamagedFileException if this file's term is lower
   */
  public void requireReaches(long storedTerm) {
    requireReaches(folder, current, storedTerm);
  }

  public static void requireReaches(Path folder, Vote vote, long storedTerm) {
    if (vote.term() < storedTerm) {
      throw new DamagedFileException(
          folder.resolve(NAME),
          24,
          ("the vote file has term %s, but stored records have term %s: an older copy of "
                  + "the file was restored")
              .formatted(vote.term(), storedTerm));
    }
  }

  /** Returns the last written vote from memory. */
  public Vote read() {
    latch.check();
    return current;
  }

  /**
   * Durably replaces the vote. Uses reserved space on a full disk, because a node that cannot vote
   * cannot follow a new leader.
   *
   * @throws DiskFullException if the reserve was taken too; the old vote is kept
   * @throws StorageFaultException if the disk fails, which is fatal
   */
  public void write(Vote vote) {
    lock.lock();
    try {
      latch.check();
      if (closed) {
        throw new StoreClosedException("cannot write the vote: this node was closed");
      }
      try {
        file.write(encode(vote));
      } catch (DiskFullException full) {
        reserve.release();
        file.write(encode(vote));
      }
      current = vote;
      reserve.reserve();
    } finally {
      lock.unlock();
    }
  }

  /** Returns a check that the stored vote matches the one in memory. */
  public FileScrub scrubbing() {
    return FileScrub.atOnce(() -> {
      lock.lock();
      try {
        latch.check();
        return closed ? 0 : verify();
      } catch (DamagedFileException e) {
        throw latch.damaged(e);
      } finally {
        lock.unlock();
      }
    });
  }

  private int verify() {
    var body = file.read();
    int bytes = body.remaining();
    var found = decode(path, body);
    if (!found.equals(current)) {
      throw new DamagedFileException(path, 24, "found %s, expected %s".formatted(found, current));
    }
    return bytes;
  }

  /** Disables further writes and scrubs. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
    } finally {
      lock.unlock();
    }
  }

  private static byte[] encode(Vote vote) {
    var name = vote.votedFor().getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(Long.BYTES + name.length).putLong(vote.term()).put(name).array();
  }

  private static Vote decode(Path path, ByteBuffer body) {
    if (body.remaining() < Long.BYTES || body.getLong(0) < 0) {
      throw new DamagedFileException(path, 24, "the term is missing or negative");
    }
    long term = body.getLong();
    return new Vote(term, StandardCharsets.UTF_8.decode(body).toString());
  }
}
