package io.holdfast.raft;

import io.holdfast.raft.cluster.PeerQuestion;
import io.holdfast.raft.write.WritePath;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes peer requests for membership, state hashes and forwarded writes. Thread-safe.
 * @param cluster null for a standalone node
 */
record PeerDesk(WritePath writes, StateComparison comparison, @Nullable NodeCluster cluster) {
  /** See {@link io.holdfast.raft.engine.Replica#asked}. */
  void asked(byte[] request, Consumer<byte[]> answer) {
    if (cluster != null && PeerQuestion.is(request)) {
      cluster.answer(request, answer);
    } else if (StateQuestion.is(request)) {
      answer.accept(comparison.answer(StateQuestion.read(request)).encode());
    } else {
      writes.asked(request, answer);
    }
  }
}
