package io.holdfast.kv.internal.engine.log;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.EntryHeader;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.WallTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic state machine driven by a log. All methods are called on the log's apply thread,
 * or before that thread starts.
 */
public interface AppliedState {
  /**
   * Applies the commands of one log entry in order and returns one outcome per command. Client
   * input never causes an exception.
   */
  List<Outcome> apply(EntryHeader header, List<Command> commands);

  /**
   * Evaluates commands without changing state.
   *
   * @param now the lease time at which they would be applied
   * @return the outcomes if {@link #apply} would certainly reject all of them and record nothing,
   *     otherwise null
   */
  @Nullable List<Outcome> refusals(LeaseTime now, List<Command> commands);

  /** Returns the lease time of the last applied entry. */
  LeaseTime leaseTime();

  /** Returns the wall-clock time of the last applied entry. */
  WallTime wallTime();

  /** Returns the earliest expiry deadline, or {@link LeaseTime#NEVER} if there is none. */
  LeaseTime nextDeadline();

  /** Returns the replicated member list. */
  MemberList members();

  /**
   * Returns whether a local reader may be waiting for changes. Unlike the other methods, this may
   * be called from any thread.
   */
  boolean isWatched();

  /** Returns the index of the last applied log entry, or 0 if none. */
  long appliedIndex();

  /**
   * Captures an immutable snapshot in milliseconds by copying references. Any thread may serialize
   * it while further entries are applied.
   */
  Captured capture();

  /**
   * Replaces the state with a snapshot written by {@link Captured#writeTo}.
   *
   * @throws IOException if reading fails
   * @throws io.holdfast.kv.DamagedException if the content is corrupt or has an unknown version
   */
  void restore(InputStream source) throws IOException;

  /** An immutable snapshot of the state at one log index. */
  interface Captured {
    /** Returns the last log index included in the snapshot. */
    long appliedIndex();

    /** Returns the format version used by {@link #writeTo} and {@link #hash}. */
    int form();

    /**
     * Returns a hash of the whole state, equal on all replicas at the same index and format
     * version. This costs as much CPU as serializing the state.
     */
    long hash();

    /** Serializes the snapshot. The caller provides checksums and durability. */
    void writeTo(OutputStream sink) throws IOException;
  }
}
