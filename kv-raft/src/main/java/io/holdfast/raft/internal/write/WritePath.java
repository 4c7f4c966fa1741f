package io.holdfast.raft.internal.write;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Origin;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.internal.engine.log.Sender;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.Member;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches commands and either proposes them or forwards them to the leader. Each command is
 * completed once, by the node that accepted it. Thread-safe.
 */
public final class WritePath {
  /** The node operations needed by the write path. Thread-safe and non-blocking. */
  public interface Node {
    /** Returns the consensus group. Called only after it has opened. */
    ConsensusGroup group();

    /** Returns whether this node is leader in {@code term}. */
    boolean leadsIn(long term);

    /** Returns whether this node belongs to a cluster. */
    default boolean hasPeers() {
      return false;
    }

    /**
     * Returns the latest time that the clocks of a majority of the voters have reached, or null
     * while too few are known. Without peers, nothing limits this node's clock.
     */
    default @Nullable WallTime majorityTime() {
      return WallTime.NEVER;
    }

    /** Returns whether all nodes are known to read {@link Command.CreateBucketAt}. */
    default boolean datesBuckets() {
      return true;
    }

    /** Returns whether the log has disk space for ordinary writes. */
    boolean hasRoom();

    /** Reports the size of a dispatched batch. */
    void batched(int commands, long bytes);

    /** Reports the leader's commit index, or 0 if unknown, ahead of the next heartbeat. */
    void catchUp(Member leader, long term, long committed);
  }

  /** Well above a healthy leader's latency. A late success is still detected on apply. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  private final Node node;
  private final @Nullable ThreadScheduler timer;
  private final Batcher batcher;
  private final Proposer proposer;
  private final Forwarder forwarder;
  private final ForwardedWriteHandler handler;

  /** Creates a write path in which commands wait up to {@code hold} for a leader. */
  public WritePath(
      BatchLimits limits, Duration hold, Scheduler scheduler, LeaseClock clock, Node node) {
    var waitLimit = new WaitLimit(scheduler.clock(), hold);
    this.node = node;
    // A commit delay gains nothing without replication. It has its own thread because the
    // application's scheduler may be blocked on a write.
    this.timer = node.hasPeers() ? ThreadScheduler.on("holdfast-batch", Runnable::run) : null;
    this.batcher =
        new Batcher(
            limits,
            waitLimit,
            timer == null ? scheduler : timer,
            timer != null,
            node::hasRoom,
            this::propose);
    this.proposer = new Proposer(clock, batcher, scheduler, node);
    this.forwarder =
        new Forwarder(
            batcher,
            (leader, request, answer) -> node.group().ask(leader, request, REQUEST_TIMEOUT, answer),
            node::catchUp,
            scheduler,
            waitLimit,
            ThreadLocalRandom.current().nextLong());
    this.handler =
        new ForwardedWriteHandler(
            node::leadsIn, batcher::refusal, proposer::propose, () -> node.group().committed());
  }

  /** Queues a command, or returns a failed future if it is rejected. */
  public CompletableFuture<Outcome> submit(Command command) {
    return batcher.submit(command);
  }

  /** Queues a command whose encoded size is known. */
  public CompletableFuture<Outcome> submit(Command command, long bytes) {
    return submit(command, bytes, Sender.LOCAL);
  }

  /** Queues a command of {@code sender} whose encoded size is known. */
  public CompletableFuture<Outcome> submit(Command command, long bytes, Sender sender) {
    return batcher.submit(command, bytes, sender);
  }

  /**
   * Appends a periodic command to the end of the next batch. It is dropped if it cannot be accepted
   * or one is already queued.
   */
  public void submitLast(Command command) {
    batcher.submitLast(command);
  }

  private void propose(Batch batch) {
    node.batched(batch.size(), batch.bytes());
    if (node.leadsIn(batch.term())) {
      proposer.propose(batch);
    } else {
      forwarder.send(batch);
    }
  }

  /** Handles a forwarded write. The response may be delivered on any thread. */
  public void asked(byte[] request, Consumer<byte[]> answer) {
    handler.handle(request, answer);
  }

  /** Returns whether a peer request that starts with this byte is a forwarded write. */
  public static boolean isForwardedWrite(byte firstByte) {
    return firstByte == ForwardCodec.VERSION;
  }

  /** Called when this node is leader and has applied all entries of earlier terms. */
  public void leading(long term) {
    // Requeue unwritten forwarded batches first, to preserve their order.
    forwarder.leading(term);
    batcher.dispatchIn(term);
  }

  /** Starts forwarding writes to {@code leader}. */
  public void following(Member leader, long term) {
    forwarder.follow(leader, term);
    batcher.dispatchIn(term);
  }

  /** Holds writes until a leader is known. */
  public void leaderless() {
    forwarder.clearLeader();
    batcher.holdUntilLeader();
  }

  /** Called on the apply thread after each entry. */
  public void applied(long term, @Nullable Origin origin, List<Outcome> outcomes) {
    forwarder.applied(term, origin, outcomes);
  }

  /** Called on the apply thread after a snapshot is installed. */
  public void restored() {
    forwarder.restored();
  }

  /** Fails overdue commands. Call on every tick. */
  public void giveUpOld() {
    batcher.expireOverdue();
    forwarder.expireOverdue();
  }

  /** Returns the reason an ordinary write would be rejected now, or null. */
  public @Nullable HoldfastException refusal() {
    return batcher.refusal();
  }

  /** Returns whether an error, such as a full heap, has ended all writing. */
  public boolean isStuck() {
    return batcher.isStuck();
  }

  /** Returns the number of pending commands. */
  public int waiting() {
    return batcher.waiting();
  }

  /** Returns whether a batch has been forwarded and not yet applied. */
  public boolean isForwarding() {
    return forwarder.hasPending();
  }

  /** Returns whether the leader has yet to answer a forwarded batch. */
  public boolean awaitsLeader() {
    return forwarder.awaitsReply();
  }

  /**
   * Fails pending commands and rejects new ones until {@link #resume}, because the disk is full.
   */
  public void pause(UnavailableException cause) {
    batcher.pause(cause);
  }

  /** Ends a {@link #pause}. */
  public void resume() {
    batcher.resume();
  }

  /**
   * Permanently stops accepting and acknowledging commands, keeping the first cause. Returns a task
   * that fails the pending ones.
   */
  public Runnable stop(UnavailableException cause) {
    if (timer != null) {
      timer.close();
    }
    return batcher.stop(cause);
  }

  /**
   * Stops accepting commands and waits up to {@code atMost} for pending ones. Keeps the first
   * cause.
   */
  public void drain(UnavailableException cause, Duration atMost) throws InterruptedException {
    batcher.drain(cause, atMost);
  }
}
