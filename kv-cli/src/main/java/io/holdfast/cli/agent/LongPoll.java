package io.holdfast.cli.agent;

import io.holdfast.cli.support.Json;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.server.internal.http.Exchange;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers when a state differs from the version that the caller has, or when its wait ends. A
 * version is a hash of the state, so it stays valid across agents. Confined to the loop.
 */
final class LongPoll {
  private static final Duration FIRST_RECHECK = Duration.ofMillis(250);
  private static final Duration MAX_RECHECK = Duration.ofSeconds(8);

  /**
   * A state that can be watched.
   *
   * @param subscribe takes a listener for changes, and returns the action that removes it
   */
  record Topic(
      Supplier<CompletableFuture<Map<String, Object>>> read,
      Function<Runnable, Runnable> subscribe) {}

  private final Exchange exchange;
  private final Topic topic;
  private final @Nullable String known;
  private final Loop loop;
  private final long endNanos;
  private @Nullable Runnable unsubscribe;
  private Scheduler.Cancellation timer = () -> {};
  private Duration recheck = FIRST_RECHECK;
  private boolean reading;
  private boolean changed;
  private boolean closed;

  private LongPoll(
      Exchange exchange, Topic topic, @Nullable String known, Duration wait, Loop loop) {
    this.exchange = exchange;
    this.topic = topic;
    this.known = known;
    this.loop = loop;
    this.endNanos = loop.nanos() + wait.toNanos();
  }

  static void start(Exchange exchange, Topic topic, Parameters parameters, Loop loop) {
    var poll = new LongPoll(exchange, topic, parameters.version(), parameters.pollTime(), loop);
    exchange.onClose(poll::close);
    poll.read();
  }

  private void read() {
    changed = reading;
    if (reading || closed) {
      return;
    }
    reading = true;
    timer.cancel();
    var _ = topic.read.get().whenCompleteAsync(this::compare, loop);
  }

  private void compare(Map<String, Object> state, @Nullable Throwable error) {
    reading = false;
    if (closed) {
      return;
    }
    if (error != null) {
      close();
      exchange.respond(Responses.error(error));
      return;
    }
    String version =
        UUID.nameUUIDFromBytes(Json.line(state).getBytes(StandardCharsets.UTF_8)).toString();
    Duration left = Duration.ofNanos(endNanos - loop.nanos());
    if (!version.equals(known) || left.isNegative() || left.isZero()) {
      var fields = new LinkedHashMap<>(state);
      fields.put("version", version);
      close();
      exchange.respond(Responses.json(200, fields));
    } else if (changed) {
      read();
    } else {
      await(left);
    }
  }

  /** A subscription starts in the background, and may not report a change from before that. */
  private void await(Duration left) {
    if (unsubscribe == null) {
      unsubscribe = topic.subscribe.apply(() -> loop.execute(this::read));
    }
    timer = loop.after(Durations.min(left, recheck), this::read);
    recheck = recheck.compareTo(MAX_RECHECK) < 0 ? recheck.multipliedBy(2) : MAX_RECHECK;
  }

  private void close() {
    timer.cancel();
    if (!closed && unsubscribe != null) {
      unsubscribe.run();
    }
    closed = true;
  }
}
