package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import io.holdfast.raft.internal.storage.SnapshotFolder.Snapshot;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Serves snapshot chunks by log index and offset. An offered snapshot stays readable after a newer
 * one replaces it, so that a slow transfer can finish. Thread-safe.
 */
public final class SnapshotChunks {
  /** The maximum chunk size, which bounds memory use on both nodes. */
  static final int MAX_BYTES = 1 << 20;

  /** Bounds the log's growth if a follower never completes its transfer. */
  static final int MAX_POSTPONED = 3;

  private final SnapshotFolder folder;
  private final AtomicInteger postponed = new AtomicInteger();

  /** One element per transfer. */
  private final List<Snapshot> offered = new CopyOnWriteArrayList<>();

  SnapshotChunks(SnapshotFolder folder) {
    this.folder = folder;
  }

  void offer(Snapshot snapshot) {
    snapshot.retain();
    offered.add(snapshot);
  }

  /**
   * Returns whether to skip a snapshot that is due. It would compact the log that a follower needs
   * after its transfer, and so force another transfer.
   */
  public boolean postponesSnapshot() {
    return postponed.updateAndGet(
            times -> offered.isEmpty() || times == MAX_POSTPONED ? 0 : times + 1)
        > 0;
  }

  void withdraw(Snapshot snapshot) {
    offered.remove(snapshot);
    snapshot.release();
  }

  /** Returns the requested chunk or an {@link ErrorResponse}. */
  Message answer(GetFileRequest request) {
    Predicate<Snapshot> requested =
        each -> each.meta().lastIncludedIndex() == request.getReaderId();
    Snapshot found =
        offered.stream()
            .filter(requested)
            .findAny()
            .or(() -> folder.latest().filter(requested))
            .orElse(null);
    if (found == null
        || request.getOffset() < 0
        || request.getOffset() > found.fileBytes()
        || request.getCount() < 1) {
      return refusal(request);
    }
    long left = found.fileBytes() - request.getOffset();
    var chunk = ByteBuffer.allocate((int) Math.min(left, Math.min(request.getCount(), MAX_BYTES)));
    if (!found.read(chunk, request.getOffset())) {
      return refusal(request);
    }
    chunk.flip();
    int read = chunk.remaining();
    return GetFileResponse.newBuilder()
        .setData(ByteString.copyFrom(chunk))
        .setReadSize(read)
        .setEof(read == left)
        .build();
  }

  private static ErrorResponse refusal(GetFileRequest request) {
    return ErrorResponse.newBuilder()
        .setErrorCode(RaftError.EAGAIN.getNumber())
        .setErrorMsg(
            "byte "
                + request.getOffset()
                + " of the snapshot up to entry "
                + request.getReaderId()
                + " is not available")
        .build();
  }
}
