package io.holdfast.net.server.internal.extension;

import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.net.internal.json.JsonBody;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/** The backups that clients are downloading from this node. Thread-safe and non-blocking. */
public final class BackupSessions {
  private static final Log log = Log.of(BackupSessions.class);

  /** Each backup keeps the values that are replaced while it runs in memory. */
  private static final int MAX_BACKUPS = 2;

  private static final int MAX_CHUNK_BYTES = 192 << 10;

  /** The approximate size of an entry's metadata in a snapshot. */
  private static final int ENTRY_BYTES = 37;

  private final LocalStore store;
  private final Executor workers;
  private final int chunkBytes;
  private final Duration idleTimeout;
  private final Semaphore slots = new Semaphore(MAX_BACKUPS);
  private final Map<String, BackupStream> streams = new ConcurrentHashMap<>();

  public BackupSessions(
      LocalStore store, Executor workers, int maxReplyBytes, Duration idleTimeout) {
    this.store = store;
    this.workers = workers;
    // Base64 adds a third.
    this.chunkBytes = Math.max(1, Math.min(MAX_CHUNK_BYTES, maxReplyBytes / 2));
    this.idleTimeout = idleTimeout;
  }

  /** Captures the state and replies with the backup's ID and estimated size. */
  public CompletableFuture<Bytes> start() {
    if (!slots.tryAcquire()) {
      return CompletableFuture.failedFuture(
          new OverloadedException(
              "%s backups are already running on this node: try again later; an abandoned one ends after %s"
                  .formatted(MAX_BACKUPS, DurationText.display(idleTimeout))));
    }
    String id = UUID.randomUUID().toString();
    return store
        .capture()
        .thenApply(state -> {
          Bytes reply =
              JsonBody.of(body -> body.text("id", id).number("estimated_bytes", estimate()));
          var stream = new BackupStream(idleTimeout);
          streams.put(id, stream);
          workers.execute(() -> send(id, stream, state));
          return reply;
        })
        .whenComplete((reply, failure) -> {
          if (failure != null) {
            end(id);
          }
        });
  }

  private long estimate() {
    long bytes = 0;
    for (String name : store.view().bucketNames()) {
      BucketView bucket = store.view().bucket(name);
      if (bucket != null) {
        BucketStatus status = bucket.status();
        bytes += status.bytes() + status.entries() * ENTRY_BYTES;
      }
    }
    return bytes;
  }

  private void send(String id, BackupStream stream, AppliedState.Captured state) {
    try {
      stream.send(state, chunkBytes);
      log.info("Sent a backup at log index {}", state.appliedIndex());
    } catch (IOException e) {
      log.warn("Abandoned a backup: {}", e.getMessage());
    } finally {
      end(id);
    }
  }

  private void end(String id) {
    streams.remove(id);
    slots.release();
  }

  /** Replies with the chunk at {@code offset}, which is empty at the end. */
  public CompletableFuture<Bytes> read(String id, long offset) {
    BackupStream stream = streams.get(id);
    return stream == null
        ? CompletableFuture.failedFuture(
            new UnavailableException(
                "the backup has expired, or the connection moved to another node: start it again"))
        : stream.read(offset);
  }
}
