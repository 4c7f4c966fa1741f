package io.holdfast.net.jetstream;

import io.holdfast.net.connection.Reply;
import io.holdfast.net.connection.internal.BarrierReads;
import io.holdfast.kv.store.LocalStore;
import io.holdfast.kv.watch.BucketView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs linearizable reads on the store's view, after the read barrier and off the apply thread. Thread-safe.
 * @param loops runs reads that had to wait for the barrier
 */
record StoreReads(LocalStore store, Executor loops) {
  /**
 * Runs a read once all acknowledged writes are visible, inline if they already are.
 */
  <T> CompletableFuture<T> afterFence(Supplier<T> look) {
    return BarrierReads.after(store.readBarrier(), loops, look);
  }

  /**
 * Runs a linearizable read of one bucket. Fails with error 10059 if it does not exist.
 */
  <T> CompletableFuture<T> bucket(StreamName stream, Function<BucketView, T> look) {
    return afterFence(() -> look.apply(existing(stream)));
  }

  /**
 * Returns a stream's bucket without a read barrier. Throws error 10059 if it does not exist.
 */
  BucketView existing(StreamName stream) {
    BucketView bucket = view(stream);
    if (bucket == null) {
      throw ApiError.streamNotFound();
    }
    return bucket;
  }

  /**
 * Returns a stream's bucket without a read barrier, or null.
 */
  @Nullable BucketView view(StreamName stream) {
    return store.view().bucket(stream.bucket());
  }

/** Returns a reader that continues on the requester's event loop, where the reply is written. */
StoreReads forRequest(Reply reply) { return new StoreReads(store, reply.eventLoopOr(loops)); }
}
