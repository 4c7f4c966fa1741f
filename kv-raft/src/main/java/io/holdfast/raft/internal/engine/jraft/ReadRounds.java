package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.google.protobuf.Message;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.ReadConfirmation;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.link.LinkedNodeOptions;
import io.holdfast.raft.internal.link.PeerLink;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs ReadIndex rounds with fewer messages and threads than JRaft. Of three voters, the leader and
 * one follower are a majority. If both are in the leader's term after a read began, no later leader
 * existed before it, so the leader's commit index covers every acknowledged write (guarantee G1).
 * In any other configuration, JRaft's heartbeats confirm the leader.
 *
 * <p>Thread-safe. {@link #confirm} and {@link #answer} take no lock that a disk call can hold, and
 * readers never run on an event loop.
 */
public final class ReadRounds {
  /** Bounds a request, and then the wait for its index to be applied. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** A leader, and the term in which it leads. */
  record Leader(PeerId id, long term) {}

  private final Node node;
  private final PeerId self;
  private final ReadIndexGuard guard;
  private final PeerLink link;
  private final ConsensusGroup group;
  private final Replica replica;
  private final ThreeVoters voters;
  private final ApplyWaits waits = new ApplyWaits();
  private volatile @Nullable NodeIndexes indexes;
  private volatile @Nullable Leader leader;

  public ReadRounds(
      ReadIndexGuard guard, PeerId self, PeerLink link, ConsensusGroup group, Replica replica) {
    this.node = guard.node();
    this.self = self;
    this.guard = guard;
    this.link = link;
    this.group = group;
    this.replica = replica;
    this.voters = new ThreeVoters(self);
  }

  /** Call once the node has started, before any read. */
  public void start() {
    NodeIndexes started = NodeIndexes.of(node);
    started.onApplied(waits::applied);
    indexes = started;
  }

  ThreeVoters voters() {
    return voters;
  }

  /** Called on the apply thread, once an entry of {@code term} is committed. */
  void leading(long term) {
    voters.leading(term, guard.voters());
  }

  void following(@Nullable Leader newLeader) {
    leader = newLeader;
  }

  void snapshotLoaded(long index) {
    waits.applied(index);
  }

  public void confirm(ReadConfirmation readers) {
    long term = guard.term();
    if (node.getNodeState() == State.STATE_FOLLOWER) {
      askLeader(term, readers);
      return;
    }
    List<PeerId> partners = voters.partnersIn(term);
    long index = committed();
    if (partners.isEmpty() || !leads(term)) {
      guard.confirm(readers);
      return;
    }
    var round = new Heartbeats(term, index, partners.size(), readers);
    partners.forEach(each -> send(each, heartbeat(each, term), round));
  }

  /** Answers a follower at once, or returns null if the request needs JRaft's heartbeats. */
  @Nullable Message answer(ReadIndexRequest request) {
    long term = TermStamp.in(request);
    boolean majority = voters.partnersIn(term).contains(PeerId.parsePeer(request.getServerId()));
    long index = committed();
    return majority && leads(term)
        ? ReadIndexResponse.newBuilder()
            .setSuccess(true)
            .setIndex(index)
            .setUnknownFields(TermStamp.of(term))
            .build()
        : null;
  }

  private boolean leads(long term) {
    return node.getNodeState() == State.STATE_LEADER
        && guard.term() == term
        && !((LinkedNodeOptions) node.getOptions()).hasResigned(term);
  }

  private long committed() {
    return Objects.requireNonNull(indexes).committed();
  }

  /** {@code term} is the stored one, which a node raises before it votes in a later term. */
  private void askLeader(long term, ReadConfirmation readers) {
    Leader to = leader;
    if (to == null || term < 0) {
      fail(readers, new Status(RaftError.EPERM, "no leader is known"));
      return;
    }
    var request =
        ReadIndexRequest.newBuilder()
            .setGroupId(node.getGroupId())
            .setServerId(self.toString())
            .setPeerId(to.id().toString())
            .setUnknownFields(TermStamp.of(term));
    send(
        to.id(),
        request.build(),
        (reply, failure) -> {
          if (reply instanceof ReadIndexResponse granted && granted.getSuccess()) {
            catchUp(to, granted);
            awaitApplied(granted.getIndex(), readers);
          } else {
            fail(readers, refusal(reply, failure));
          }
        });
  }

  /** JRaft would report the commit only with the next entry or heartbeat. */
  private void catchUp(Leader from, ReadIndexResponse reply) {
    long index = reply.getIndex();
    if (waits.isApplied(index)) {
      return;
    }
    // A former leader relays its successor's reply. A heartbeat in its name would depose that one.
    if (index > committed() && TermStamp.in(reply) == from.term()) {
      group.learnCommitted(Member.at(from.id().getEndpoint()), from.term(), index);
    }
    if (index > committed()) {
      replica.awaitsCommit(index);
    }
  }

  private void awaitApplied(long index, ReadConfirmation readers) {
    if (waits.isApplied(index)) {
      readers.confirmed();
      return;
    }
    var _ =
        waits
            .await(index)
            .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .whenComplete((applied, late) -> {
              if (late == null) {
                readers.confirmed();
              } else {
                fail(readers, new Status(RaftError.ETIMEDOUT, "this node is behind"));
              }
            });
  }

  /** Refers to no entry, so a follower of any release checks only the term. */
  private Message heartbeat(PeerId to, long term) {
    return AppendEntriesRequest.newBuilder()
        .setGroupId(node.getGroupId())
        .setServerId(self.toString())
        .setPeerId(to.toString())
        .setTerm(term)
        .setPrevLogIndex(0)
        .setPrevLogTerm(0)
        .setCommittedIndex(0)
        .build();
  }

  @SuppressWarnings("NullAway") // JRaft's callback is not annotated
  private void send(PeerId to, Message request, InvokeCallback callback) {
    try {
      link.send(to.getEndpoint(), request, callback, TIMEOUT);
    } catch (RemotingException notSent) {
      callback.complete(null, notSent);
    }
  }

  private static Status refusal(@Nullable Object reply, @Nullable Throwable failure) {
    if (reply instanceof ErrorResponse error) {
      return new Status(error.getErrorCode(), "%s", error.getErrorMsg());
    }
    return new Status(
        RaftError.EAGAIN, "%s", failure == null ? "no majority replied" : failure.getMessage());
  }

  private void fail(ReadConfirmation readers, Status status) {
    Runnable report = () -> readers.failed(() -> JRaftErrors.ofRead(status));
    if (!guard.inPool(report)) {
      report.run();
    }
  }

  /** A leader's round. Replies are counted on the event loop, so only the first wakes a thread. */
  private final class Heartbeats implements InvokeCallback {
    private final long term;
    private final long index;
    private final ReadConfirmation readers;
    private final AtomicInteger missing;
    private final AtomicBoolean confirmed = new AtomicBoolean();

    Heartbeats(long term, long index, int sent, ReadConfirmation readers) {
      this.term = term;
      this.index = index;
      this.readers = readers;
      this.missing = new AtomicInteger(sent);
    }

    @Override
    public void complete(@Nullable Object reply, @Nullable Throwable failure) {
      if (reply instanceof AppendEntriesResponse ack && ack.getSuccess() && ack.getTerm() == term) {
        if (confirmed.compareAndSet(false, true)
            && !guard.inPool(() -> awaitApplied(index, readers))) {
          fail(readers, new Status(RaftError.EBUSY, "no thread is available"));
        }
      } else if (missing.decrementAndGet() == 0) {
        fail(readers, refusal(reply, failure));
      }
    }

    @Override
    public Executor executor() {
      return Runnable::run;
    }
  }
}
