package io.holdfast.raft.internal.write;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.write.ForwardCodec.Reply;
import io.holdfast.raft.internal.write.ForwardCodec.Request;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles forwarded batches on the leader. Within a term, each batch is appended at most once and
 * never after a later batch from the same node, so followers can safely resend (guarantee G6). A
 * batch rejected during a leadership transfer may be proposed again.
 *
 * <p>Batches are accepted or rejected whole. On a full disk, only batches of vital commands are
 * accepted; {@link Forwarder} resends those separately.
 *
 * <p>Thread-safe. Proposing under the monitor preserves the order.
 */
final class ForwardedWriteHandler {
  private static final Log logger = Log.of(ForwardedWriteHandler.class);

  /** The maximum number of follower process instances tracked for deduplication. */
  private static final int MAX_RUNS = 1024;

  /** Returns the reason commands are currently rejected, or null. */
  @FunctionalInterface
  interface Refusals {
    @Nullable HoldfastException of(boolean vital);
  }

  /** Proposes a batch without blocking. */
  @FunctionalInterface
  interface Proposing {
    void propose(Request request, ForwardedBatch batch);
  }

  private record Newest(long number, ForwardedBatch batch) {}

  private final LongPredicate leadsIn;
  private final Refusals refusals;
  private final Proposing proposing;
  private final LongSupplier committed;
  private final Map<Long, Newest> runs =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Newest> eldest) {
          return size() > MAX_RUNS;
        }
      };
  private long term;

  /** Creates a handler. {@code committed} supplies the leader's commit index. */
  ForwardedWriteHandler(
      LongPredicate leadsIn, Refusals refusals, Proposing proposing, LongSupplier committed) {
    this.committed = committed;
    this.leadsIn = leadsIn;
    this.refusals = refusals;
    this.proposing = proposing;
  }

  /** Handles a forwarded batch. The response may be delivered on any thread. */
  void handle(Request request, Consumer<byte[]> answer) {
    ForwardedBatch batch = take(request);
    if (batch == null) {
      answer.accept(ForwardCodec.encode(new Reply.NotLeader()));
    } else {
      batch.addListener(answer);
    }
  }

  /** Decodes and handles a request, rejecting unknown formats from newer releases. */
  void handle(byte[] request, Consumer<byte[]> answer) {
    Request read;
    try {
      read = ForwardCodec.request(request);
    } catch (DamagedException newer) {
      logger.warn("Received an unsupported peer request: {}", newer.getMessage());
      answer.accept(
          ForwardCodec.encode(new Reply.Refused("nothing was written: " + newer.getMessage())));
      return;
    }
    handle(read, answer);
  }

  /**
   * Returns the new or existing proposal, or null if this node is not leader in the request's term.
   */
  private synchronized @Nullable ForwardedBatch take(Request request) {
    if (!leadsIn.test(request.term())) {
      return null;
    }
    if (request.term() != term) {
      term = request.term();
      runs.clear();
    }
    long number = request.origin().number();
    Newest newest = runs.get(request.origin().run());
    if (newest != null && newest.number() == number && !newest.batch().wasNotLeader()) {
      return newest.batch();
    }
    var batch = new ForwardedBatch(committed);
    if (newest != null && newest.number() > number) {
      // Appending now would reorder the follower's writes, and any earlier outcome is no longer
      // known.
      batch.failed(
          () -> new IndeterminateException("a later batch from the same node arrived first"));
      return batch;
    }
    HoldfastException refusal = refusal(request.commands());
    if (refusal instanceof StoreClosedException) {
      // This node is closing, so let the follower retry on the next leader.
      return null;
    }
    runs.put(request.origin().run(), new Newest(number, batch));
    if (refusal != null) {
      batch.failed(() -> refusal);
    } else {
      proposing.propose(request, batch);
    }
    return batch;
  }

  /** Returns the rejection or null, inspecting the commands only if ordinary writes are blocked. */
  private @Nullable HoldfastException refusal(List<Command> commands) {
    HoldfastException growth = refusals.of(false);
    return growth != null && commands.stream().allMatch(Submission::isVital)
        ? refusals.of(true)
        : growth;
  }
}
