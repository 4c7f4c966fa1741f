package io.holdfast.net.server.internal.jetstream.wire;

import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.net.server.internal.connection.BarrierReads;
import io.holdfast.net.server.internal.connection.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs linearizable reads on the store's view, after the read barrier and off the apply thread.
 * Thread-safe.
 *
 * @param loops runs reads that had to wait for the barrier
 */
public record StoreReads(LocalStore store, Executor loops) {
  /** Runs a read once all acknowledged writes are visible, inline if they already are. */
  public <T> CompletableFuture<T> afterBarrier(Supplier<T> read) {
    return BarrierReads.after(store.readBarrier(), loops, read);
  }

  /** Runs a linearizable read of one bucket. Fails with error 10059 if it does not exist. */
  public <T> CompletableFuture<T> bucket(StreamName stream, Function<BucketView, T> read) {
    return afterBarrier(() -> read.apply(existing(stream)));
  }

  /** Returns a stream's bucket without a read barrier. Throws error 10059 if it does not exist. */
  public BucketView existing(StreamName stream) {
    BucketView bucket = view(stream);
    if (bucket == null) {
      throw ApiError.streamNotFound();
    }
    return bucket;
  }

  /** Returns a stream's bucket without a read barrier, or null. */
  public @Nullable BucketView view(StreamName stream) {
    return store.view().bucket(stream.bucket());
  }

  /** Returns a reader that continues on the requester's event loop, where the reply is written. */
  public StoreReads forRequest(Reply reply) {
    return new StoreReads(store, reply.eventLoopOr(loops));
  }
}
