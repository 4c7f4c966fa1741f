package io.holdfast.net.server.internal.jetstream.publish;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds uncommitted atomic batches in bounded memory and discards idle ones. Thread-safe: guarded
 * by this object's monitor, under which nothing blocks.
 */
public final class StagedBatches {
  /** The maximum number of messages per batch, as in nats-server. */
  static final int MAX_MESSAGES = 1000;

  /** The maximum number of open batches per stream, as in nats-server. */
  static final int MAX_BATCHES = 50;

  /** How long a batch waits for its next message, as in nats-server. */
  static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

  /** The maximum total size of all open batches. */
  private static final long MAX_BYTES = 64L << 20;

  /** Identifies a batch by its stream and the publisher's batch id. */
  record Id(StreamName stream, String name) {}

  /**
   * A staged message.
   *
   * @param write builds the write at commit time, so that its errors are reported then
   * @param bytes the message size
   */
  record Staged(Supplier<Command.Write> write, long bytes) {}

  private static final class Batch {
    final List<Staged> messages = new ArrayList<>();
    long bytes;
    LeaseTime idleAfter = LeaseTime.NEVER;
  }

  private final Supplier<LeaseTime> now;
  private final ScheduledExecutorService timer;

  private final Map<Id, Batch> batches = new HashMap<>();

  private long bytes;

  private boolean sweeping;

  /**
   * Creates an empty staging area.
   *
   * @param now the clock for idle timeouts
   * @param timer runs the removal of idle batches
   */
  public StagedBatches(Supplier<LeaseTime> now, ScheduledExecutorService timer) {
    this.now = now;
    this.timer = timer;
  }

  /**
   * Stages a message. Sequences start at 1. Any error discards the batch.
   *
   * @throws ApiError 10176 if the sequence is out of order, or 10199 or 10210 if a limit is
   *     exceeded
   */
  synchronized void add(Id id, long sequence, Staged message) {
    evictIdle();
    Batch batch = batches.get(id);
    if (batch == null) {
      batch = begin(id, sequence);
    }
    append(id, batch, sequence, message);
    batch.idleAfter = now.get().plusNanos(IDLE_TIMEOUT.toNanos());
    sweepLater();
  }

  /**
   * Removes and returns a complete batch.
   *
   * @param sequence the sequence of the commit message
   * @param last the commit message, or null if it is not part of the batch
   * @throws ApiError for the same reasons as {@link #add}
   */
  synchronized List<Staged> complete(Id id, long sequence, @Nullable Staged last) {
    evictIdle();
    Batch batch = batches.get(id);
    if (batch == null) {
      batch = begin(id, sequence);
    }
    if (last != null) {
      append(id, batch, sequence, last);
    } else if (sequence != batch.messages.size() + 1 || sequence == 1) {
      drop(id);
      throw incomplete();
    }
    drop(id);
    return batch.messages;
  }

  /** Discards a batch, if present. */
  synchronized void drop(Id id) {
    Batch batch = batches.remove(id);
    if (batch != null) {
      bytes -= batch.bytes;
    }
  }

  private Batch begin(Id id, long sequence) {
    if (sequence != 1) {
      throw incomplete();
    }
    long ofStream = batches.keySet().stream().filter(o -> o.stream().equals(id.stream())).count();
    if (ofStream >= MAX_BATCHES) {
      throw tooMany("the stream has " + MAX_BATCHES + " open batches already");
    }
    var batch = new Batch();
    batches.put(id, batch);
    return batch;
  }

  private void append(Id id, Batch batch, long sequence, Staged message) {
    if (sequence != batch.messages.size() + 1) {
      drop(id);
      throw incomplete();
    }
    if (sequence > MAX_MESSAGES) {
      drop(id);
      throw new ApiError(400, 10199, "atomic publish batch is too large: " + MAX_MESSAGES);
    }
    if (bytes + message.bytes() > MAX_BYTES) {
      drop(id);
      throw tooMany("open batches would exceed the server limit of " + MAX_BYTES + " bytes");
    }
    batch.messages.add(message);
    batch.bytes += message.bytes();
    bytes += message.bytes();
  }

  private static ApiError incomplete() {
    return new ApiError(400, 10176, "atomic publish batch is incomplete");
  }

  private static ApiError tooMany(String detail) {
    return new ApiError(429, 10210, "atomic publish too many inflight: " + detail);
  }

  private void evictIdle() {
    LeaseTime time = now.get();
    List<Id> idle = new ArrayList<>();
    batches.forEach((id, batch) -> {
      if (batch.idleAfter.compareTo(time) <= 0) {
        idle.add(id);
      }
    });
    idle.forEach(this::drop);
  }

  private void sweepLater() {
    if (!sweeping && !batches.isEmpty() && !timer.isShutdown()) {
      sweeping = true;
      var _ = timer.schedule(this::sweep, IDLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private synchronized void sweep() {
    sweeping = false;
    evictIdle();
    sweepLater();
  }
}
