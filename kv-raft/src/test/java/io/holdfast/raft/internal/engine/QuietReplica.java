package io.holdfast.raft.internal.engine;

import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.storage.DiskFullException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/** Ignores the events that a test does not override. */
public abstract class QuietReplica implements Replica {
  @Override
  public void notLeading() {}

  @Override
  public void following(Member leader, long term) {}

  @Override
  public void voting(Set<Member> voters) {}

  @Override
  public void notFollowing() {}

  @Override
  public void received(long term, long index) {}

  @Override
  public void awaitsCommit(long index) {}

  @Override
  public boolean answersQuickly(byte firstByte) {
    return false;
  }

  @Override
  public void asked(byte[] request, Consumer<byte[]> answer) {}

  @Override
  public void snapshotTaken(long index, long bytes, Duration took) {}

  @Override
  public void restore(InputStream snapshot) {}

  @Override
  public void stopped(HoldfastException cause) {}

  @Override
  public void diskFull(DiskFullException cause) {}

  @Override
  public void diskHasRoom() {}
}
