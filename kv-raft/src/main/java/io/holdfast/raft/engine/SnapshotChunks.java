package io.holdfast.raft.engine;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.holdfast.raft.storage.SnapshotFolder;
import io.holdfast.raft.storage.SnapshotFolder.Snapshot;
import java.nio.ByteBuffer;

/**
 * Serves chunks of the latest snapshot by log index and offset. No state is kept between requests,
 * so abandoned transfers leak nothing. If the snapshot is replaced, the peer restarts its transfer.
 * Thread-safe.
 */
final class SnapshotChunks {
  /** The maximum chunk size, which bounds memory use on both nodes. */
  static final int MAX_BYTES = 1 << 20;

  private final SnapshotFolder folder;

  SnapshotChunks(SnapshotFolder folder) {
    this.folder = folder;
  }

  /** Returns the requested chunk or an {@link ErrorResponse}. */
  Message answer(GetFileRequest request) {
    Snapshot found =
        folder
            .latest()
            .filter(each -> each.meta().lastIncludedIndex() == request.getReaderId())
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
