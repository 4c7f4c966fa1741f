package io.holdfast.raft.engine.internal.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.DurationText;
import io.holdfast.raft.storage.SnapshotFolder;
import java.io.IOException;
import java.net.SocketException;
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
 * <p>Runs on its own thread. JRaft reads the result after {@link #join}. Any thread may call {@link
 * #cancel}: each side writes one volatile field before reading the other's.
 */
final class SnapshotCopy extends SnapshotCopier {
  private static final Log logger = Log.of(SnapshotCopy.class);

  /** Outlasts a reconnect, so that a short stall does not discard what has been downloaded. */
  private static final int MAX_CHUNK_ATTEMPTS = 10;

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /**
   * The leader verifies the whole file before sending the first chunk, and a thin link takes long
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
      awaited.completeExceptionally(new IOException("the snapshot download was cancelled"));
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
    long copied = 0;
    try (var draft = folder.beginCopy()) {
      boolean whole = false;
      while (!whole && !cancelled) {
        GetFileResponse chunk = chunkWithRetries(copied);
        byte[] bytes = chunk.getData().toByteArray();
        if (bytes.length == 0 && !chunk.getEof()) {
          throw new IOException(source + " returned no data at byte " + copied);
        }
        draft.sink().write(bytes);
        copied += bytes.length;
        whole = chunk.getEof();
      }
      if (!whole) {
        setError(RaftError.ECANCELED, "the download of %s was cancelled", source);
        return;
      }
      draft.commit();
    }
    reader = snapshots.open();
    logger.info(
        "Downloaded {}: {} bytes in {}",
        source,
        copied,
        DurationText.display(Duration.ofNanos(System.nanoTime() - startNanos)));
  }

  private GetFileResponse chunkWithRetries(long offset) {
    for (int attempt = 1; ; attempt++) {
      try {
        return chunk(offset);
      } catch (CompletionException e) {
        // Without a first chunk there is nothing to keep.
        if (offset == 0
            || attempt == MAX_CHUNK_ATTEMPTS
            || !(e.getCause() instanceof SocketException)) {
          throw e;
        }
        backOff();
      }
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the closure receives the result
  private GetFileResponse chunk(long offset) {
    var request =
        GetFileRequest.newBuilder()
            .setReaderId(source.index())
            .setFilename(SnapshotSource.FILE)
            .setOffset(offset)
            .setCount(SnapshotChunks.MAX_BYTES)
            .setReadPartly(true)
            .build();
    var answer = new CompletableFuture<GetFileResponse>();
    waiting = answer;
    if (cancelled) {
      // A concurrent cancel() may have missed the new future.
      cancel();
    }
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
            } else if (status.getRaftError() == RaftError.EINTERNAL) {
              // JRaft's code for a failure of the transport.
              answer.completeExceptionally(new SocketException(source + ": " + status));
            } else {
              answer.completeExceptionally(new IOException(source + ": " + status));
            }
          }
        });
    return answer.join();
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
