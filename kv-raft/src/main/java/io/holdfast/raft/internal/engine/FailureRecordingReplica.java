package io.holdfast.raft.internal.engine;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.storage.DiskFullException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delegates to a replica and records the first fatal failure, because JRaft does not report why
 * startup failed.
 */
public final class FailureRecordingReplica implements Replica {
  private static final Log logger = Log.of(FailureRecordingReplica.class);

  private final Replica replica;
  private final AtomicReference<@Nullable HoldfastException> firstCause = new AtomicReference<>();

  public FailureRecordingReplica(Replica replica) {
    this.replica = replica;
  }

  public HoldfastException failure(GroupSettings settings) {
    HoldfastException cause = firstCause.get();
    return cause != null
        ? cause
        : new UnavailableException(
            "JRaft could not start "
                + settings.self()
                + " of group '"
                + settings.group()
                + "'; check whether the data directory is already open in this JVM, and see the "
                + "com.alipay.sofa.jraft log");
  }

  @Override
  public void apply(long index, long term, ByteBuffer entry, @Nullable Proposal own) {
    replica.apply(index, term, entry, own);
  }

  @Override
  public boolean refused(Proposal own) {
    return replica.refused(own);
  }

  @Override
  public void leading(long term) {
    replica.leading(term);
  }

  @Override
  public void notLeading() {
    replica.notLeading();
  }

  @Override
  public void following(Member leader, long term) {
    replica.following(leader, term);
  }

  @Override
  public void notFollowing() {
    replica.notFollowing();
  }

  @Override
  public void received(long term, long index) {
    replica.received(term, index);
  }

  @Override
  public void awaitsCommit(long index) {
    replica.awaitsCommit(index);
  }

  @Override
  public void voting(Set<Member> voters) {
    replica.voting(voters);
  }

  @Override
  public boolean answersQuickly(byte firstByte) {
    return replica.answersQuickly(firstByte);
  }

  @Override
  public void asked(byte[] request, Consumer<byte[]> answer) {
    replica.asked(request, answer);
  }

  @Override
  public AppliedState.Captured capture() {
    return replica.capture();
  }

  @Override
  public void snapshotTaken(long index, long bytes, Duration took) {
    replica.snapshotTaken(index, bytes, took);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    replica.restore(snapshot);
  }

  @Override
  public void stopped(HoldfastException cause) {
    firstCause.compareAndSet(null, cause);
    try {
      replica.stopped(cause);
    } catch (RuntimeException e) {
      // A failing handler must not kill a thread that others are waiting for.
      logger.error("The fatal error handler failed", e);
    }
  }

  @Override
  public void diskFull(DiskFullException cause) {
    replica.diskFull(cause);
  }

  @Override
  public void diskHasRoom() {
    replica.diskHasRoom();
  }
}
