package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import io.holdfast.raft.internal.storage.SnapshotFolder.Draft;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Downloads the leader's snapshot one chunk at a time, in bounded memory. The file is verified,
 * synced and installed atomically; until then the old snapshot remains (guarantee G18).
 *
 * <p>JRaft cancels a copy whenever heartbeats are late, which is common on a lossy link. The next
 * copy of the same snapshot therefore continues where this one was interrupted.
 *
 * <p>Runs on its own thread. JRaft reads the result after {@link #join}. Any thread may call {@link
 * #cancel}: each side writes one volatile field before reading the other's.
 */
final class SnapshotCopy extends SnapshotCopier {
  private static final Log logger = Log.of(SnapshotCopy.class);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /**
   * The leader verifies the whole file before sending the first chunk, and a slow link takes long
   * for each. The transport notices a silent leader much sooner.
   */
  private static final Duration CHUNK_TIMEOUT = Duration.ofMinutes(2);

  private final SnapshotFolder folder;
  private final SnapshotSource source;
  private final RaftClientService client;
  private final JRaftSnapshotStorage snapshots;
  private final Thread thread;

  private volatile boolean cancelled;
  private volatile @Nullable CompletableFuture<GetFileResponse> waiting;
  private @Nullable SnapshotReader reader;

  SnapshotCopy(
      SnapshotFolder folder,
      SnapshotSource source,
      RaftClientService client,
      JRaftSnapshotStorage snapshots,
      ThreadFactory threads) {
    this.folder = folder;
    this.source = source;
    this.client = client;
    this.snapshots = snapshots;
    this.thread = threads.newThread(this::run);
  }

  @Override
  public void start() {
    try {
      thread.start();
    } catch (OutOfMemoryError noThread) {
      // Otherwise JRaft would consider the transfer running and never start another.
      failed(noThread);
    }
  }

  @Override
  public void cancel() {
    cancelled = true;
    CompletableFuture<GetFileResponse> awaited = waiting;
    if (awaited != null) {
      awaited.completeExceptionally(cancellation());
    }
  }

  @Override
  public void join() throws InterruptedException {
    thread.join();
  }

  @Override
  @SuppressWarnings("NullAway") // JRaft uses null for no snapshot
  public SnapshotReader getReader() {
    return reader;
  }

  @Override
  public void close() {
    cancel();
  }

  private void run() {
    try {
      fetch();
    } catch (IOException | RuntimeException | Error e) {
      backOff();
      // JRaft must never treat a partial download as complete.
      failed(e);
    }
  }

  private void fetch() throws IOException {
    long startNanos = System.nanoTime();
    PartialDownload earlier = snapshots.resume(source);
    Draft draft = earlier == null ? folder.beginCopy() : earlier.draft();
    long copied = earlier == null ? 0 : earlier.bytes();
    boolean suspended = false;
    try {
      // A second request for a chunk would wait behind the first.
      var next =
          earlier == null || earlier.next().isCompletedExceptionally()
              ? request(copied)
              : earlier.next();
      while (true) {
        GetFileResponse chunk;
        try {
          chunk = await(next);
        } catch (CompletionException interruption) {
          snapshots.suspend(new PartialDownload(source, draft, copied, next));
          suspended = true;
          throw interruption;
        }
        byte[] bytes = chunk.getData().toByteArray();
        if (bytes.length == 0 && !chunk.getEof()) {
          throw new IOException(source + " returned no data at byte " + copied);
        }
        draft.sink().write(bytes);
        copied += bytes.length;
        if (chunk.getEof()) {
          break;
        }
        next = request(copied);
      }
      draft.commit();
    } finally {
      if (!suspended) {
        draft.close();
      }
    }
    reader = snapshots.open();
    logger.info(
        "Downloaded {}: {} bytes in {}",
        source,
        copied,
        DurationText.display(Duration.ofNanos(System.nanoTime() - startNanos)));
  }

  private GetFileResponse await(CompletableFuture<GetFileResponse> chunk) {
    // A cancellation ends only the wait, and leaves the chunk to the next copy.
    CompletableFuture<GetFileResponse> wait = chunk.copy();
    waiting = wait;
    if (cancelled) {
      // A concurrent cancel() may have missed the new future.
      throw new CompletionException(cancellation());
    }
    return wait.join();
  }

  private static IOException cancellation() {
    return new IOException("the snapshot download was cancelled");
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the closure receives the result
  private CompletableFuture<GetFileResponse> request(long offset) {
    var request =
        GetFileRequest.newBuilder()
            .setReaderId(source.index())
            .setFilename(SnapshotSource.FILE)
            .setOffset(offset)
            .setCount(SnapshotChunks.MAX_BYTES)
            .setReadPartly(true)
            .build();
    var answer = new CompletableFuture<GetFileResponse>();
    client.getFile(
        source.leader().endpoint(),
        request,
        (int) CHUNK_TIMEOUT.toMillis(),
        new RpcResponseClosureAdapter<GetFileResponse>() {
          @Override
          public void run(Status status) {
            GetFileResponse response = getResponse();
            if (status.isOk() && response != null) {
              answer.complete(response);
            } else {
              answer.completeExceptionally(new IOException(source + ": " + status));
            }
          }
        });
    return answer;
  }

  /**
   * Backs off after a failure, because the leader retries immediately even if the disk is still
   * full.
   */
  private void backOff() {
    var end = new CompletableFuture<GetFileResponse>();
    waiting = end;
    if (cancelled) {
      return;
    }
    try {
      end.get(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException over) {
      // Cancelled, or the delay has elapsed.
    }
  }

  private void failed(Throwable cause) {
    logger.warn("Could not download {}; the leader will retry: {}", source, cause.toString());
    // EIO would make JRaft stop this node.
    setError(RaftError.EAGAIN, "the snapshot was not copied: %s", cause.toString());
  }
}
