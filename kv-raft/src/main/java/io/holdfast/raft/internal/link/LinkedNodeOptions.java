package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.option.NodeOptions;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/** JRaft options that carry a node's transport, since JRaft has only one RPC factory per JVM. */
public final class LinkedNodeOptions extends NodeOptions {
  /** A leader that is gone gets this fraction of the election timeout. */
  private static final int SHORT_TIMEOUT_DIVISOR = 10;

  private final PeerLink link;
  private volatile BooleanSupplier leaderGone = () -> false;
  private volatile BooleanSupplier candidate = () -> false;
  private volatile BooleanSupplier leader = () -> false;
  private volatile IntSupplier voteMillis = () -> 0;
  private volatile IntSupplier catchUpMargin = () -> 0;
  private final AtomicLong resignedTerm = new AtomicLong();
  private boolean configured;

  /** Creates options that use {@code link} to reach peers. */
  public LinkedNodeOptions(PeerLink link) {
    this.link = link;
  }

  PeerLink link() {
    return link;
  }

  /**
   * Shortens the election timeout of a started node whenever it is a follower and {@code gone} is
   * true. JRaft reads the timeout on every check, and from now on checks at the shorter interval.
   */
  public void electEarlyIf(Node node, BooleanSupplier gone) {
    node.resetElectionTimeoutMs(fullTimeoutMs() / SHORT_TIMEOUT_DIVISOR);
    leaderGone = () -> node.getNodeState() == State.STATE_FOLLOWER && gone.getAsBoolean();
    candidate = () -> node.getNodeState() == State.STATE_CANDIDATE;
    leader = () -> node.getNodeState() == State.STATE_LEADER;
  }

  boolean isLeader() {
    return leader.getAsBoolean();
  }

  /** Returns whether the node that was passed to {@link #electEarlyIf} is waiting for votes. */
  public boolean isCandidate() {
    return candidate.getAsBoolean();
  }

  /** Adds {@code millis} to the election timeout, for the time spent storing a vote. */
  public void allowForVotes(IntSupplier millis) {
    voteMillis = millis;
  }

  /** Sets the source of the number of entries that a new voter may lack. */
  public void catchUpWithin(IntSupplier entries) {
    catchUpMargin = entries;
  }

  @Override
  public int getCatchupMargin() {
    return catchUpMargin.getAsInt();
  }

  /** Stops sending entries and heartbeats of {@code term}. Returns false if already stopped. */
  public boolean resign(long term) {
    return resignedTerm.getAndAccumulate(term, Math::max) < term;
  }

  /** Returns whether {@link #resign} was called for this or a later term. */
  public boolean hasResigned(long term) {
    return term <= resignedTerm.get();
  }

  /** Keeps the first value, so that {@link #electEarlyIf} changes only the timer's interval. */
  @Override
  public void setElectionTimeoutMs(int millis) {
    if (!configured) {
      configured = true;
      super.setElectionTimeoutMs(millis);
    }
  }

  @Override
  public int getElectionTimeoutMs() {
    int usual =
        leaderGone.getAsBoolean() ? fullTimeoutMs() / SHORT_TIMEOUT_DIVISOR : fullTimeoutMs();
    return usual + voteMillis.getAsInt();
  }

  int fullTimeoutMs() {
    return super.getElectionTimeoutMs();
  }
}
