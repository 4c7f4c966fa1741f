package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.link.PeerRequests;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Dispatches peer requests to JRaft or the replica. Thread-safe. */
public final class JRaftRequestHandler implements PeerRequests {
  private static final int MAX_QUICK_BYTES = 64 << 10;
  private final RaftServerService node;
  private final FollowerAppends appends;
  private final JRaftMetaStorage votes;
  private final PreVotes preVotes;
  private final ReadIndexGuard reads;
  private final ReadRounds rounds;
  private final SnapshotChunks snapshots;
  private final Replica replica;
  private final LeaderMonitor monitor;
  private final BooleanSupplier loading;

  public JRaftRequestHandler(
      RaftServerService node,
      FollowerAppends appends,
      JRaftMetaStorage votes,
      PreVotes preVotes,
      ReadIndexGuard reads,
      ReadRounds rounds,
      SnapshotChunks snapshots,
      Replica replica,
      LeaderMonitor monitor,
      BooleanSupplier loading) {
    this.loading = loading;
    this.monitor = monitor;
    this.node = node;
    this.appends = appends;
    this.votes = votes;
    this.preVotes = preVotes;
    this.reads = reads;
    this.rounds = rounds;
    this.snapshots = snapshots;
    this.replica = replica;
  }

  @Override
  public boolean takesLong(Message request) {
    // Otherwise requests would pile up behind the one that waits to store its term.
    return (votes.isBlocked() && !isQuick(request))
        || request instanceof RpcRequests.InstallSnapshotRequest
        || request instanceof RpcRequests.GetFileRequest;
  }

  @Override
  public boolean isQuick(Message request) {
    if (request instanceof BytesValue question) {
      ByteString bytes = question.getValue();
      return !bytes.isEmpty()
          && bytes.size() <= MAX_QUICK_BYTES
          && replica.answersQuickly(bytes.byteAt(0));
    }
    return request instanceof RpcRequests.ReadIndexRequest;
  }

  @Override
  public void handle(Message request, Consumer<Message> answer) {
    if (votes.isBlocked() && !(request instanceof BytesValue)) {
      answer.accept(busy("there is no disk space to store the term"));
      return;
    }
    Message reply = begin(request, answer);
    if (request instanceof RpcRequests.AppendEntriesRequest append && reply == null) {
      replica.received(append.getTerm(), append.getPrevLogIndex() + append.getEntriesCount());
    }
    monitor.observe(request, reply);
    if (reply != null) {
      answer.accept(reply);
    }
  }

  /** Returns the response, or null if it will be sent asynchronously. */
  private @Nullable Message begin(Message request, Consumer<Message> answer) {
    if (request instanceof RpcRequests.AppendEntriesRequest append) {
      return appends.handle(append, answer);
    }
    if (request instanceof RpcRequests.RequestVoteRequest vote) {
      return vote.getPreVote() ? preVotes.answer(vote) : node.handleRequestVoteRequest(vote);
    }
    if (request instanceof RpcRequests.ReadIndexRequest read) {
      return readIndex(read, answer);
    }
    if (request instanceof RpcRequests.TimeoutNowRequest now) {
      return node.handleTimeoutNowRequest(
          now, later(answer, RpcRequests.TimeoutNowResponse.getDefaultInstance()));
    }
    if (request instanceof RpcRequests.InstallSnapshotRequest install) {
      if (loading.getAsBoolean()) {
        // JRaft fails with a NullPointerException if the same snapshot is offered again now.
        return RpcFactoryHelper.responseFactory()
            .newResponse(
                RpcRequests.InstallSnapshotResponse.getDefaultInstance(),
                RaftError.EBUSY,
                "a snapshot is being loaded");
      }
      return node.handleInstallSnapshot(
          install, later(answer, RpcRequests.InstallSnapshotResponse.getDefaultInstance()));
    }
    if (request instanceof RpcRequests.GetFileRequest file) {
      return snapshots.answer(file);
    }
    if (request instanceof BytesValue question) {
      byte[] bytes = question.getValue().toByteArray();
      Resignation notice = Resignation.read(bytes);
      if (notice != null) {
        monitor.resigned(notice.term());
        return BytesValue.getDefaultInstance();
      }
      replica.asked(bytes, reply -> answer.accept(BytesValue.of(ByteString.copyFrom(reply))));
      return null;
    }
    throw new IllegalArgumentException(
        request.getClass().getSimpleName() + " is not a supported peer request");
  }

  /** Runs on the event loop, so a round of JRaft, which takes the node's lock, goes to its pool. */
  private @Nullable Message readIndex(RpcRequests.ReadIndexRequest read, Consumer<Message> answer) {
    Message direct = rounds.answer(read);
    if (direct != null
        || reads.inPool(() -> node.handleReadIndexRequest(read, new ReadAnswer(answer)))) {
      return direct;
    }
    return RpcFactoryHelper.responseFactory()
        .newResponse(
            RpcRequests.ReadIndexResponse.getDefaultInstance(),
            RaftError.EBUSY,
            "no thread is available");
  }

  /** Returns a reply to any Raft request that makes its sender retry later. */
  static Message busy(String reason) {
    return RpcRequests.ErrorResponse.newBuilder()
        .setErrorCode(RaftError.EBUSY.getNumber())
        .setErrorMsg(reason)
        .build();
  }

  static RpcRequestClosure later(Consumer<Message> answer, Message kind) {
    return new RpcRequestClosure(new AnswerContext(answer), kind);
  }

  /** Lets JRaft send a response without access to the connection. */
  private record AnswerContext(Consumer<Message> answer) implements RpcContext {
    @Override
    public void sendResponse(Object response) {
      answer.accept((Message) response);
    }

    @Override
    @SuppressWarnings("NullAway") // these handlers never use the connection
    public Connection getConnection() {
      return null;
    }

    @Override
    public String getRemoteAddress() {
      return "peer";
    }
  }

  private final class ReadAnswer extends RpcResponseClosureAdapter<RpcRequests.ReadIndexResponse> {
    private final Consumer<Message> answer;
    private final long before = reads.before();

    ReadAnswer(Consumer<Message> answer) {
      this.answer = answer;
    }

    @Override
    public void run(Status result) {
      Status status = reads.after(before, result);
      answer.accept(
          status.isOk() && getResponse() != null
              ? getResponse()
              : RpcFactoryHelper.responseFactory()
                  .newResponse(RpcRequests.ReadIndexResponse.getDefaultInstance(), status));
    }
  }
}
