package io.holdfast.raft.internal.history;

import com.google.protobuf.ByteString;
import io.holdfast.kv.DamagedException;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.history.TermHistory.Span;
import io.holdfast.raft.internal.storage.DiskFullException;
import io.holdfast.raft.internal.storage.HistoryFile;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stops this node if its committed entries conflict with the leader's (guarantee G7). Raft assumes
 * that entries with equal term and index are equal, which fails once a majority has been rolled
 * back.
 *
 * <p>Thread-safe. The monitor is never held during I/O, because heartbeats need it.
 */
public final class HistoryGuard {
  private static final Log logger = Log.of(HistoryGuard.class);

  private final HistoryFile file;
  private final Consumer<HoldfastException> stop;
  private final long lastTermAtStart;
  private final Object writing = new Object();
  private final AtomicBoolean warned = new AtomicBoolean();

  private TermHistory own;
  private TermHistory leader = TermHistory.EMPTY;
  private ByteString accepted = ByteString.EMPTY;
  private @Nullable Span current;
  private @Nullable DamagedException failure;
  private volatile ByteString published;

  /** Guarded by {@link #writing}. */
  private ByteString written;

  private volatile boolean closed;

  /** Loads the stored history. Without fsync, it can be ahead of the log's {@code lastIndex}. */
  public HistoryGuard(HistoryFile file, long lastIndex, Consumer<HoldfastException> stop) {
    this.file = file;
    this.stop = stop;
    this.own = file.read().map(TermHistory::decode).orElse(TermHistory.EMPTY).upTo(lastIndex);
    this.lastTermAtStart = own.lastTerm();
    this.published = ByteString.copyFrom(own.encode());
    this.written = published;
  }

  /**
   * Records a committed entry before it is applied.
   *
   * @param previous the index of the preceding command entry, or 0 if there is none
   * @param stamp the entry's timestamp
   * @throws DamagedException if the entry contradicts what is known to be committed
   */
  public void applying(long previous, long index, long term, long stamp) {
    if (record(previous, index, term, stamp)) {
      flush();
    }
  }

  /** Returns whether the entry starts a span. */
  private synchronized boolean record(long previous, long index, long term, long stamp) {
    if (current != null && current.term() == term) {
      current = current.through(index);
      return false;
    }
    long previousTerm = history().termAt(previous);
    // A snapshot may have skipped the start of the term.
    boolean startsTerm = previous == 0 || (previousTerm != 0 && previousTerm != term);
    var span = new Span(term, previous + 1, index, startsTerm ? stamp : 0);
    if (own.conflictsWith(span) || leader.conflictsWith(span)) {
      throw diverged(span);
    }
    current = span;
    return true;
  }

  private synchronized TermHistory history() {
    if (current != null) {
      own = own.with(current);
    }
    return own;
  }

  /** Publishes and stores the history if it has changed. Blocks on the disk. */
  public void flush() {
    synchronized (writing) {
      ByteString encoded = ByteString.copyFrom(history().encode());
      published = encoded;
      if (closed || encoded.equals(written)) {
        return;
      }
      try {
        file.write(encoded.toByteArray());
        written = encoded;
      } catch (DiskFullException e) {
        logger.debug("Could not store the term history; retrying later", e);
      }
    }
  }

  /** Prevents further writes, since another process may take over the directory. */
  public void close() {
    closed = true;
  }

  /** Returns the history to send to peers. */
  ByteString published() {
    return published;
  }

  /** Returns whether this node may vote for a candidate with this history. */
  boolean acceptsCandidate(ByteString encoded) {
    boolean agrees =
        history().conflict(TermHistory.decode(encoded.asReadOnlyByteBuffer())).isEmpty();
    if (!agrees && warned.compareAndSet(false, true)) {
      logger.error(
          "Refusing to vote for a node whose history conflicts with this node's: a majority "
              + "was probably started from old copies of its data; see 'holdfast help recover'");
    }
    return agrees;
  }

  /**
   * Returns whether this node may follow a leader with this history, and stops it on a conflict.
   */
  boolean acceptsLeader(long term, ByteString encoded) {
    DamagedException conflict;
    synchronized (this) {
      if (failure == null && !encoded.equals(accepted)) {
        leader = TermHistory.decode(encoded.asReadOnlyByteBuffer());
        accepted = encoded;
        failure = history().conflict(leader).map(HistoryGuard::diverged).orElse(null);
      }
      if (failure == null) {
        // If this node knew the term before it restarted, wait for proof that it is the same term.
        // Its first entry is committed, so the real leader will apply it without this node.
        return term != lastTermAtStart || leader.lastTerm() >= term;
      }
      conflict = failure;
    }
    stop.accept(conflict);
    return false;
  }

  private static DamagedException diverged(Span span) {
    return new DamagedException(
        ("this node's history conflicts with the leader's (term %s, from log entry %s): "
                + "other nodes were probably started from old copies of their data directories. "
                + "Keep this directory, which may hold writes that they lack. Fencing tokens may "
                + "have been reused, so stop all nodes and run 'holdfast recover' on the "
                + "directory whose data you want to keep")
            .formatted(span.term(), span.first()));
  }
}
