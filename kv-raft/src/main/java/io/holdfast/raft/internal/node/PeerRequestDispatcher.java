package io.holdfast.raft.internal.node;

import io.holdfast.raft.internal.apply.StateComparison;
import io.holdfast.raft.internal.apply.StateHashRequest;
import io.holdfast.raft.internal.cluster.PeerQuestion;
import io.holdfast.raft.internal.write.WritePath;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes peer requests for membership, state hashes and forwarded writes. Thread-safe.
 *
 * @param cluster null for a standalone node
 */
public record PeerRequestDispatcher(
    WritePath writes, StateComparison comparison, @Nullable MembershipService cluster) {
  /** See {@link io.holdfast.raft.internal.engine.Replica#asked}. */
  public void asked(byte[] request, Consumer<byte[]> answer) {
    if (cluster != null && PeerQuestion.is(request)) {
      cluster.answer(request, answer);
    } else if (cluster != null && ServerRelay.is(request)) {
      cluster.messages().answer(request, answer);
    } else if (StateHashRequest.is(request)) {
      answer.accept(comparison.answer(StateHashRequest.read(request)).encode());
    } else {
      writes.asked(request, answer);
    }
  }
}
