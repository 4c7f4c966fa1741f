package io.holdfast.net.server.internal.extension;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.internal.backup.BackupFormat;
import io.holdfast.kv.internal.backup.ChunkedOutput;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.net.internal.json.JsonBody;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Serializes one backup at the pace of its client. A worker thread produces a chunk and blocks
 * until it is requested. Other threads only add to the request queue.
 */
final class BackupStream {
  /** Enough for a request and its retries. */
  private static final int MAX_REQUESTS = 8;

  private record Read(long offset, CompletableFuture<Bytes> reply) {}

  private final BlockingQueue<Read> reads = new ArrayBlockingQueue<>(MAX_REQUESTS);
  private final Duration idleTimeout;

  private long offset;
  private long previousOffset = -1;
  private Bytes previous = Bytes.EMPTY;

  BackupStream(Duration idleTimeout) {
    this.idleTimeout = idleTimeout;
  }

  /** Requests the next chunk, or the previous one again. */
  CompletableFuture<Bytes> read(long from) {
    var read = new Read(from, new CompletableFuture<>());
    return reads.offer(read)
        ? read.reply()
        : CompletableFuture.failedFuture(
            new OverloadedException("too many reads of this backup: send one at a time"));
  }

  /** Blocks until the client has read everything, or throws once it has been idle for too long. */
  void send(AppliedState.Captured state, int chunkBytes) throws IOException {
    var out = new ChunkedOutput(chunkBytes, this::deliver);
    BackupFormat.write(state::writeTo, out);
    out.finish();
  }

  private void deliver(byte[] data, int length) throws IOException {
    Bytes reply =
        JsonBody.of(body -> body.optionalBytes("data", Bytes.wrap(Arrays.copyOf(data, length))));
    long deadline = System.nanoTime() + idleTimeout.toNanos();
    Read read = next(deadline);
    while (read.offset() != offset) {
      if (read.offset() == previousOffset) {
        read.reply().complete(previous);
      } else {
        read.reply()
            .completeExceptionally(
                new InvalidArgumentException(
                    "cannot read the backup at byte %s: the next is %s"
                        .formatted(read.offset(), offset)));
      }
      read = next(deadline);
    }
    read.reply().complete(reply);
    previous = reply;
    previousOffset = offset;
    offset += length;
  }

  private Read next(long deadline) throws IOException {
    try {
      long left = deadline - System.nanoTime();
      Read read = left > 0 ? reads.poll(left, TimeUnit.NANOSECONDS) : null;
      if (read == null) {
        throw new IOException("the client read nothing for " + DurationText.display(idleTimeout));
      }
      return read;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the backup was interrupted", e);
    }
  }
}
