package io.holdfast.junit.internal;

import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.Names;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.log.CommandLog;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One simulated process's connection to the test store's log, with fault injection for writes.
 * Thread-safe.
 */
public final class FaultInjectingLog implements CommandLog {
  private final CommandLog log;
  private final Scheduler network;
  private final Consumer<Command.Write> onWrite;
  private final Map<String, Queue<Fault>> faults = new ConcurrentHashMap<>();
  private final String client = UUID.randomUUID().toString();
  private final AtomicLong duplicates = new AtomicLong();
  private volatile boolean closed;

  /** A fault applied to one write or keep-alive; returns the outcome that the caller sees. */
  @FunctionalInterface
  private interface Fault {
    CompletableFuture<Outcome> apply(Command write);
  }

  /**
   * Creates a connection to {@code log}.
   *
   * @param network schedules delayed writes
   * @param onWrite called with each write that reaches the log
   */
  FaultInjectingLog(CommandLog log, Scheduler network, Consumer<Command.Write> onWrite) {
    this.onWrite = onWrite;
    this.log = log;
    this.network = network;
  }

  public void dropNextWrite(String bucket) {
    next(bucket).add(write -> indeterminate());
  }

  public void dropNextAnswer(String bucket) {
    next(bucket).add(write -> send(write).thenCompose(outcome -> indeterminate()));
  }

  public void delayNextWrite(String bucket, Duration time) {
    next(bucket)
        .add(write -> {
          submitLater(time, write);
          return indeterminate();
        });
  }

  public void duplicateNextWrite(String bucket, Duration later) {
    next(bucket)
        .add(write -> {
          Command numbered = numbered(write);
          submitLater(later, numbered);
          return send(numbered);
        });
  }

  /** Submits a write after a delay and discards the reply. */
  private void submitLater(Duration time, Command write) {
    network.schedule(
        time,
        () -> {
          var _ = send(write);
        });
  }

  private CompletableFuture<Outcome> send(Command command) {
    if (command instanceof Command.Write write) {
      onWrite.accept(write);
    }
    return log.submit(command);
  }

  private Queue<Fault> next(String bucket) {
    return faults.computeIfAbsent(Names.checkBucket(bucket), _ -> new ConcurrentLinkedQueue<>());
  }

  /** Adds a request ID for deduplication, as Holdfast's clients do. */
  private Command numbered(Command command) {
    if (!(command instanceof Command.Write write)) {
      return command;
    }
    var id = new MessageId.Request(client, duplicates.incrementAndGet(), 0);
    return new Command.Write(
        write.bucket(), write.conditions(), write.operations(), id, write.notAfter());
  }

  private static CompletableFuture<Outcome> indeterminate() {
    return CompletableFuture.failedFuture(
        new IndeterminateException(
            "the connection failed before the write was acknowledged; it may have been"
                + " applied or may still be: read the key before retrying"));
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command) {
    if (closed) {
      return refused();
    }
    Fault fault = null;
    if (command instanceof Command.Write write) {
      fault = next(write.bucket()).poll();
    } else if (command instanceof Command.KeepAlive keepAlive) {
      fault = next(keepAlive.bucket()).poll();
    }
    return fault == null ? send(command) : fault.apply(command);
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return closed ? refused() : log.readBarrier();
  }

  @Override
  public boolean isFresh() {
    return !closed && log.isFresh();
  }

  @Override
  public <T> CompletableFuture<T> atOneRevision(Supplier<T> look) {
    return closed ? refused() : log.atOneRevision(look);
  }

  @Override
  public LeaseTime leaseNow() {
    return log.leaseNow();
  }

  @Override
  public Durability durability() {
    return log.durability();
  }

  /** Closes this connection only, since other processes share the log. */
  @Override
  public void close() {
    closed = true;
  }

  private static <T> CompletableFuture<T> refused() {
    return CompletableFuture.failedFuture(
        new StoreClosedException("the store is closed: open a new one"));
  }
}
