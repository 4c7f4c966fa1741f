package io.holdfast.cli.agent;

import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.time.Clock;
import io.holdfast.locks.Hold;
import io.holdfast.net.server.internal.http.Exchange;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ties one acquisition to one connection. The hold is released when the caller disconnects, and
 * otherwise never before the last deadline that was sent. Confined to the connection's thread.
 */
final class HoldStream {
  private enum State {
    WAITING,
    HOLDING,
    /** The caller has been asked to stop, and the lock is kept until it has. */
    STOPPING,
    ENDED
  }

  private final Exchange exchange;
  private final String name;
  private final CompletableFuture<? extends Optional<? extends Hold>> call;
  private final Clock clock;
  private final Duration heartbeatInterval;
  private final long startNanos;
  private State state = State.WAITING;
  private @Nullable Hold hold;

  /** The latest deadline sent, relative to {@link #startNanos}. */
  private long promisedNanos;

  HoldStream(
      Exchange exchange,
      String name,
      CompletableFuture<? extends Optional<? extends Hold>> call,
      Clock clock,
      Duration heartbeatInterval) {
    this.exchange = exchange;
    this.name = name;
    this.call = call;
    this.clock = clock;
    this.heartbeatInterval = heartbeatInterval;
    this.startNanos = clock.nanos();
  }

  void start() {
    exchange.requireOpenInput();
    exchange.onClose(this::release);
    var _ =
        call.whenCompleteAsync(
            (result, error) -> completed(error == null ? result.orElse(null) : null, error),
            exchange.executor());
  }

  private void completed(@Nullable Hold granted, @Nullable Throwable error) {
    hold = granted;
    if (state != State.WAITING) {
      release();
    } else if (hold != null) {
      granted(hold);
    } else {
      state = State.ENDED;
      exchange.respond(error != null ? Responses.error(error) : Responses.busy(name));
    }
  }

  private void granted(Hold held) {
    state = State.HOLDING;
    exchange.beginStream("application/x-ndjson");
    Duration safe = sendDeadline("granted", held);
    held.onLost(reason -> exchange.executor().execute(() -> lost(held, reason.describe())));
    scheduleHeartbeat(held, safe);
  }

  /**
   * After a suspend or a step of the wall clock, the safe time can end before the deadline that was
   * sent. Reading it starts a renewal, and the caller is stopped unless that is confirmed in time.
   */
  private void scheduleHeartbeat(Hold held, Duration safe) {
    boolean inDoubt = safe.isZero();
    Duration pause = inDoubt ? heartbeatInterval : Durations.min(safe, heartbeatInterval);
    exchange.schedule(pause, () -> heartbeat(held, inDoubt));
  }

  private void heartbeat(Hold held, boolean wasInDoubt) {
    if (state != State.HOLDING) {
      return;
    }
    Duration safe = held.safeFor();
    if (safe.isZero() && wasInDoubt) {
      askToStop(held, "no renewal was confirmed after a suspend or a step of the wall clock");
      return;
    }
    // Skipping a heartbeat bounds the buffer, and only shortens the caller's deadline.
    if (!safe.isZero() && exchange.isWritable()) {
      safe = sendDeadline("heartbeat", held);
    }
    scheduleHeartbeat(held, safe);
  }

  /**
   * The deadline counts from the request, so that it stays valid however late the caller reads it.
   * The clock is read first, so a pause here can only make it earlier. It never falls. Returns the
   * safe time.
   */
  private Duration sendDeadline(String event, Hold held) {
    long elapsedNanos = clock.nanos() - startNanos;
    long safeNanos = held.safeFor().toNanos();
    promisedNanos = Math.max(promisedNanos, elapsedNanos + safeNanos);
    exchange.writeLine(Json.line(event(event, held, safeNanos, promisedNanos)));
    return Duration.ofNanos(safeNanos);
  }

  private static Map<String, Object> event(
      String event, Hold held, long safeNanos, long deadlineNanos) {
    return Fields.of("event", event)
        .and("token", held.token().toString())
        .and("safe_ms", TimeUnit.NANOSECONDS.toMillis(safeNanos))
        .and("deadline_ms", TimeUnit.NANOSECONDS.toMillis(deadlineNanos));
  }

  private void sendLost(Hold held, String reason) {
    var fields = event("lost", held, 0, 0);
    fields.put("reason", reason);
    exchange.writeLine(Json.line(fields));
  }

  private void lost(Hold held, String reason) {
    if (state == State.HOLDING) {
      sendLost(held, reason);
    }
    end();
  }

  /** Rejects a waiter, or asks a holder to stop. */
  void stop() {
    if (state == State.WAITING) {
      release();
      exchange.respond(Responses.error(503, Agent.STOPPING));
    } else if (state == State.HOLDING && hold != null) {
      askToStop(hold, Agent.STOPPING);
    }
  }

  private void askToStop(Hold held, String reason) {
    state = State.STOPPING;
    sendLost(held, reason);
    // The stream stays open, because HTTP clients disconnect by themselves when it ends.
    exchange.schedule(Duration.ofNanos(promisedNanos - (clock.nanos() - startNanos)), this::end);
  }

  private void end() {
    if (state != State.ENDED) {
      release();
      exchange.endStream();
    }
  }

  private void release() {
    state = State.ENDED;
    call.cancel(false);
    if (hold != null) {
      var _ = hold.releaseAsync();
    }
  }
}
