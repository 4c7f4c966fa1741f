package io.holdfast.raft.engine.internal.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.engine.Replica;
import io.holdfast.raft.storage.VoteFile;
import io.holdfast.raft.storage.VoteFile.Vote;

/**
 * Adapts {@link VoteFile} to JRaft, under JRaft's lock. JRaft only logs a failure to persist a
 * vote, so this class stops the node before returning.
 */
public final class JRaftMetaStorage implements RaftMetaStorage {
  private final VoteFile file;
  private final Replica replica;
  private final ElectionTimes times;

  public JRaftMetaStorage(VoteFile file, Replica replica, ElectionTimes times) {
    this.times = times;
    this.file = file;
    this.replica = replica;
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
    try {
      long began = System.nanoTime();
      file.write(vote);
      times.written(began);
      return true;
    } catch (HoldfastException e) {
      replica.stopped(e);
      return false;
    }
  }
}
