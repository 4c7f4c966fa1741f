package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.engine.SpaceWait;
import io.holdfast.raft.internal.storage.DiskFullException;
import io.holdfast.raft.internal.storage.VoteFile;
import io.holdfast.raft.internal.storage.VoteFile.Vote;

/**
 * Adapts {@link VoteFile} to JRaft, under JRaft's lock. JRaft only logs a failure to persist a
 * vote, so this class stops the node before returning. On a full disk it waits, and the lock keeps
 * the node from acting on a term or vote that is not stored.
 */
public final class JRaftMetaStorage implements RaftMetaStorage {
  private final VoteFile file;
  private final Replica replica;
  private final ElectionTimes times;
  private final SpaceWait space;
  private volatile boolean started;
  private volatile boolean blocked;
  private boolean failed;

  public JRaftMetaStorage(VoteFile file, Replica replica, ElectionTimes times) {
    this.times = times;
    this.file = file;
    this.replica = replica;
    this.space = new SpaceWait(replica);
  }

  /** Lets writes wait for space. During startup they fail, because nothing could end the wait. */
  public void allowWaitingForSpace() {
    started = true;
  }

  /** Makes current and future writes fail instead of waiting for space. */
  public void stopWaiting() {
    space.stop();
  }

  /** Returns whether JRaft has a term or vote that could not be stored. */
  boolean isBlocked() {
    return blocked;
  }

  ElectionTimes times() {
    return times;
  }

  @Override
  public boolean init(RaftMetaStorageOptions options) {
    return true;
  }

  @Override
  public void shutdown() {
    // The file is closed by its owner.
  }

  @Override
  public long getTerm() {
    return file.read().term();
  }

  @Override
  public PeerId getVotedFor() {
    String name = file.read().votedFor();
    var peer = new PeerId();
    if (!name.isEmpty() && !peer.parse(name)) {
      throw new IllegalStateException(
          "invalid candidate '" + name + "' in the vote file, expected host:port");
    }
    return peer;
  }

  @Override
  public boolean setTerm(long term) {
    return write(new Vote(term, file.read().votedFor()));
  }

  @Override
  public boolean setVotedFor(PeerId peer) {
    return write(new Vote(file.read().term(), name(peer)));
  }

  @Override
  public boolean setTermAndVotedFor(long term, PeerId peer) {
    if (!peer.isEmpty()) {
      times.becameCandidate();
    }
    return write(new Vote(term, name(peer)));
  }

  private static String name(PeerId peer) {
    return peer.isEmpty() ? "" : peer.toString();
  }

  private boolean write(Vote vote) {
    if (failed) {
      // JRaft continues in a term that is not stored, so its vote would get the previous term.
      return false;
    }
    try {
      if (started) {
        space.retry(repeated -> store(vote));
      } else {
        store(vote);
      }
      return true;
    } catch (HoldfastException e) {
      failed = true;
      replica.stopped(e);
      return false;
    }
  }

  private void store(Vote vote) {
    long began = System.nanoTime();
    try {
      file.write(vote);
    } catch (DiskFullException e) {
      blocked = true;
      throw e;
    }
    blocked = false;
    times.written(began);
  }
}
