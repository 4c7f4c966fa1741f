package io.holdfast.raft.internal.write;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Origin;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import io.holdfast.raft.internal.write.ForwardCodec.Reply;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a follower's batches to the leader and completes them when they are applied locally, so
 * callers can read their own writes.
 *
 * <p>The leader appends a batch at most once, and only in its term, so a lost request is resent
 * with the same number. Once an entry of a later term is applied, any unapplied batch can never
 * commit (Raft log matching) and is sent to the new leader. If neither happens in time, the outcome
 * is indeterminate (guarantee G6). The next batch is sent only when it cannot overtake this one.
 *
 * <p>Thread-safe. Sending and completion happen outside the monitor. Only the apply thread calls
 * {@link #applied} and {@link #restored}.
 */
final class Forwarder {
  /**
   * Sends requests to the leader; see {@link io.holdfast.raft.internal.engine.ConsensusGroup#ask}.
   */
  @FunctionalInterface
  interface Transport {
    /** Must not block. */
    void transmit(Member leader, byte[] request, PeerAnswer answer);
  }

  /** Advances the local commit index without waiting for the next heartbeat. */
  @FunctionalInterface
  interface CatchUp {
    /** Reports the leader's commit index, or 0 if unknown. Must not block. */
    void learn(Member leader, long term, long committed);
  }

  private record Leader(Member member, long term) {}

  /** A batch in flight. Guarded by the forwarder. */
  private static final class PendingBatch {
    final Batch batch;
    final long number;

    /** The deadline after which the outcome is reported as indeterminate. */
    final long deadline;

    /** Whether a reply is outstanding. */
    boolean awaitingReply = true;

    /** Whether an unanswered request may have reached the leader. */
    boolean maybeDelivered;

    /** Whether only applied entries can now determine the outcome. */
    boolean settled;

    PendingBatch(Batch batch, long number, long deadline) {
      this.batch = batch;
      this.number = number;
      this.deadline = deadline;
    }

    boolean isUnwritten() {
      return !awaitingReply && !maybeDelivered && !settled;
    }
  }

  /** The delay between attempts. */
  static final Duration RETRY_DELAY = Duration.ofMillis(20);

  private final Batcher batcher;
  private final Transport transport;
  private final CatchUp catchUp;
  private final long run;
  private final Scheduler scheduler;
  private final WaitLimit waitLimit;
  private final Map<Long, PendingBatch> pending = new LinkedHashMap<>();
  private @Nullable Leader leader;
  private long newestTerm;
  private long sent;

  /**
   * Creates a forwarder.
   *
   * @param waitLimit bounds the wait for a lost batch, so that it cannot block later ones forever
   * @param run a random ID for this start of the node
   */
  Forwarder(
      Batcher batcher,
      Transport transport,
      CatchUp catchUp,
      Scheduler scheduler,
      WaitLimit waitLimit,
      long run) {
    this.batcher = batcher;
    this.transport = transport;
    this.catchUp = catchUp;
    this.scheduler = scheduler;
    this.waitLimit = waitLimit;
    this.run = run;
  }

  /** Sets the leader for batches of {@code term}. */
  synchronized void follow(Member member, long term) {
    leader = new Leader(member, term);
  }

  /** Stops forwarding until a leader is known. */
  synchronized void clearLeader() {
    leader = null;
  }

  /** Sends a batch, or requeues it after a delay if its term has ended. */
  void send(Batch batch) {
    Leader to;
    PendingBatch first = null;
    synchronized (this) {
      to = leader;
      if (to != null && to.term() == batch.term()) {
        first = new PendingBatch(batch, ++sent, waitLimit.deadline());
        pending.put(first.number, first);
      }
    }
    if (to == null || first == null) {
      // Give the batcher time to learn the new term, or it would reuse the old one.
      scheduler.schedule(RETRY_DELAY, () -> batcher.retry(batch));
    } else {
      transmit(to, first);
    }
  }

  private void transmit(Leader to, PendingBatch what) {
    var request =
        new ForwardCodec.Request(
            what.batch.term(), new Origin(run, what.number), what.batch.commands());
    transport.transmit(to.member(), ForwardCodec.encode(request), new Answer(to, what));
  }

  /** Resends a batch, or requeues it if it is unwritten and its term or deadline has passed. */
  private void resend(PendingBatch what) {
    Leader to;
    synchronized (this) {
      if (pending.get(what.number) != what || what.awaitingReply || what.settled) {
        return;
      }
      to = leader;
      boolean sameTerm = to != null && to.term() == what.batch.term();
      if (sameTerm && (what.maybeDelivered || !what.batch.isOverdue(waitLimit))) {
        what.awaitingReply = true;
      } else {
        to = null;
        if (what.maybeDelivered) {
          scheduler.schedule(RETRY_DELAY, () -> resend(what));
          return;
        }
        pending.remove(what.number);
      }
    }
    if (to == null) {
      batcher.retry(what.batch);
    } else {
      transmit(to, what);
    }
  }

  /** Resolves pending batches after any entry is applied. */
  void applied(long term, @Nullable Origin origin, List<Outcome> outcomes) {
    List<PendingBatch> overtaken = List.of();
    PendingBatch mine = null;
    synchronized (this) {
      if (term > newestTerm) {
        newestTerm = term;
        overtaken = take(each -> each.batch.term() < term);
      }
      if (origin != null && origin.run() == run) {
        mine = pending.remove(origin.number());
        overtaken = overtaken.stream().filter(each -> each.number != origin.number()).toList();
      }
    }
    retry(overtaken);
    if (mine != null) {
      batcher.applied(mine.batch, outcomes);
      batcher.committed(mine.batch);
    }
  }

  /** Requeues batches of earlier terms after this node has become leader. */
  void leading(long term) {
    applied(term, null, List.of());
  }

  /** Requeues in reverse order, since each batch goes to the front. */
  private void retry(List<PendingBatch> unwritten) {
    for (int i = unwritten.size() - 1; i >= 0; i--) {
      batcher.retry(unwritten.get(i).batch);
    }
  }

  /** Fails pending batches as indeterminate, because the installed snapshot may include them. */
  void restored() {
    List<PendingBatch> all;
    synchronized (this) {
      all = take(each -> true);
    }
    failIndeterminate(all, "this node fell behind and installed a snapshot");
  }

  /**
   * Fails overdue batches as indeterminate, leaving unwritten ones to the batcher. Call
   * periodically.
   */
  void expireOverdue() {
    List<PendingBatch> unknown;
    synchronized (this) {
      if (pending.isEmpty()) {
        return;
      }
      unknown = take(each -> !each.isUnwritten() && waitLimit.isExpired(each.deadline));
    }
    failIndeterminate(
        unknown,
        "the forwarded write was not applied on this node within "
            + DurationText.display(waitLimit.timeout()));
  }

  private List<PendingBatch> take(Predicate<PendingBatch> which) {
    List<PendingBatch> all = pending.values().stream().filter(which).toList();
    pending.values().removeAll(all);
    return all;
  }

  private void failIndeterminate(Collection<PendingBatch> all, String reason) {
    all.forEach(each ->
        batcher.failed(
            each.batch,
            () ->
                new IndeterminateException(
                    "it is not known whether the write took effect: "
                        + reason
                        + "; read the key before retrying")));
  }

  /**
   * Handles a rejected batch. Its vital commands are resent as a new batch, because a leader with a
   * full disk still accepts them.
   */
  private void refused(PendingBatch what, String reason) {
    if (take(what)) {
      Batch vital =
          batcher.refuseGrowth(
              what.batch,
              () -> new UnavailableException("the leader rejected the write: " + reason));
      if (vital != null) {
        send(vital);
      }
    }
  }

  private synchronized boolean take(PendingBatch what) {
    return pending.remove(what.number, what);
  }

  synchronized boolean awaitsReply() {
    for (PendingBatch each : pending.values()) {
      if (each.awaitingReply) {
        return true;
      }
    }
    return false;
  }

  synchronized boolean hasPending() {
    return !pending.isEmpty();
  }

  private synchronized boolean isPending(PendingBatch what) {
    return pending.get(what.number) == what;
  }

  /** Handles the leader's reply. A successful batch completes only when it is applied. */
  private final class Answer implements PeerAnswer {
    private final Leader from;
    private final PendingBatch what;

    Answer(Leader from, PendingBatch what) {
      this.from = from;
      this.what = what;
    }

    @Override
    public void answered(byte[] answer) {
      Reply reply;
      try {
        reply = ForwardCodec.reply(answer);
      } catch (DamagedException e) {
        lost(String.valueOf(e.getMessage()));
        return;
      }
      if (reply instanceof Reply.Refused refused) {
        refused(what, refused.reason());
      } else if (reply instanceof Reply.NotLeader) {
        ended(false);
      } else {
        settled();
        if (reply instanceof Reply.Committed taken) {
          taken(taken.committed());
        }
      }
    }

    @Override
    public void notSent(String reason) {
      ended(false);
    }

    @Override
    public void lost(String reason) {
      ended(true);
    }

    private void ended(boolean maybeDelivered) {
      synchronized (Forwarder.this) {
        what.awaitingReply = false;
        what.maybeDelivered |= maybeDelivered;
      }
      scheduler.schedule(RETRY_DELAY, () -> resend(what));
    }

    private void settled() {
      synchronized (Forwarder.this) {
        what.awaitingReply = false;
        what.settled = true;
      }
    }

    /** Releases the next batch, now that this one's log position is final. */
    private void taken(long committed) {
      batcher.committed(what.batch);
      if (isPending(what)) {
        catchUp.learn(from.member(), from.term(), committed);
      }
    }
  }
}
