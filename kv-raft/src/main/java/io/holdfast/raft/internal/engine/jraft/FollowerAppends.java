package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.engine.GroupStorage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes a leader's entries to JRaft, and corrects its replies, so that a follower acknowledges
 * exactly the entries that are in its log or in its snapshot. Thread-safe.
 */
public final class FollowerAppends {
  /** After a refusal, the leader sends all unacknowledged entries again. */
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

  private final RaftServerService node;
  private final NodeIndexes indexes;
  private final GroupStorage storage;

  /** The node must have started. */
  public FollowerAppends(Node node, GroupStorage storage) {
    this.node = (RaftServerService) node;
    this.indexes = NodeIndexes.of(node);
    this.storage = storage;
  }

  /**
   * Returns the reply, or null if it will go to {@code answer}.
   *
   * <p>JRaft reports a mismatch if the previous entry was compacted, and its leader can then only
   * step further back. Counting the snapshot's entries as appended is safe: the snapshot is durable
   * and holds only committed entries, and JRaft has just accepted the sender as the leader of the
   * current term, whose log has those same entries (Raft paper, section 5.4).
   */
  @Nullable Message handle(AppendEntriesRequest request, Consumer<Message> answer) {
    if (request.getPrevLogIndex() == 0) {
      // Index 0 always matches, and JRaft would then take the compacted entries for a conflict.
      long snapshot = snapshotIndex();
      if (snapshot > 0 && snapshot < request.getEntriesCount()) {
        return handle(withoutFirst((int) snapshot, request), answer);
      }
    }
    Message reply = append(request, answer);
    // Of all refusals, only a mismatch has the last index.
    if (!(reply instanceof AppendEntriesResponse mismatch)
        || mismatch.getSuccess()
        || !mismatch.hasLastLogIndex()
        || mismatch.getTerm() != request.getTerm()) {
      return reply;
    }
    long covered = snapshotIndex() - request.getPrevLogIndex();
    if (covered <= 0) {
      return reply;
    }
    return covered >= request.getEntriesCount()
        ? mismatch.toBuilder().setSuccess(true).build()
        : append(withoutFirst((int) covered, request), answer);
  }

  /** JRaft could not continue from a snapshot that is downloaded, but not loaded. */
  private long snapshotIndex() {
    return Math.min(storage.snapshots().latestIndex(), indexes.applied());
  }

  private static AppendEntriesRequest withoutFirst(int count, AppendEntriesRequest request) {
    List<EntryMeta> entries = request.getEntriesList();
    long bytes = entries.stream().limit(count).mapToLong(EntryMeta::getDataLen).sum();
    return request.toBuilder()
        .setPrevLogIndex(request.getPrevLogIndex() + count)
        .setPrevLogTerm(entries.get(count - 1).getTerm())
        .clearEntries()
        .addAllEntries(entries.subList(count, entries.size()))
        .setData(request.getData().substring((int) bytes))
        .build();
  }

  private @Nullable Message append(AppendEntriesRequest request, Consumer<Message> answer) {
    int count = request.getEntriesCount();
    Consumer<Message> checked =
        count == 0
            ? answer
            : ifStored(
                request.getPrevLogIndex() + count, request.getEntries(count - 1).getTerm(), answer);
    return node.handleAppendEntriesRequest(
        request, JRaftRequestHandler.later(checked, AppendEntriesResponse.getDefaultInstance()));
  }

  /**
   * JRaft acknowledges a repeated entry without storing it if the first copy was applied from
   * memory, or if the write of that copy has failed.
   */
  private Consumer<Message> ifStored(long index, long term, Consumer<Message> answer) {
    return reply -> {
      if (reply instanceof AppendEntriesResponse ack
          && ack.getSuccess()
          && !isStored(index, term)) {
        LATER.execute(
            () -> answer.accept(JRaftRequestHandler.busy("the entries are not stored yet")));
      } else {
        answer.accept(reply);
      }
    };
  }

  private boolean isStored(long index, long term) {
    try {
      // In this order, because a compaction follows its snapshot.
      return storage.log().termAt(index) == term || index <= storage.snapshots().latestIndex();
    } catch (HoldfastException failed) {
      return false;
    }
  }
}
