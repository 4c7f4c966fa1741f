package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.net.remote.internal.connection.LinkState.Role;
import io.holdfast.net.remote.internal.connection.ServerConnection.Health;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Questions one open connection, with at most one ping and one health request at a time. A node
 * answers a ping at once, which shows that the connection works. It can delay its answer to a
 * health request until it has reached a leader. Confined to the pool's mailbox.
 */
final class LinkHealth {
  /** Keeps a request on a stalled connection within the servers' duplicate window. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(10);

  private final PoolContext<?> context;
  private final ServerConnection connection;

  private Health last;
  private long answeredNanos;
  private long askedNanos;
  private boolean asking;

  /** Whether a ping has shown that the unanswered health request has reached the node. */
  private boolean arrived;

  private boolean pinging;
  private long pingedNanos;
  private long quietNanos;
  private long heardNanos;
  private long progress;

  private long suspectUntilNanos;
  private boolean declaredSpare;

  /**
   * The node's announcements: all, those before the last question, and before the last answered.
   */
  private int announced;

  private int announcedAtQuestion;
  private int announcedAtAnswer;

  private boolean draining;
  private boolean carriesFailedWrite;
  private @Nullable String fault;

  LinkHealth(PoolContext<?> context, ServerConnection connection, Health atLogin, boolean spare) {
    this.context = context;
    this.connection = connection;
    this.last = atLogin;
    this.declaredSpare = spare;
    this.progress = connection.progress();
    this.answeredNanos = context.now();
    this.heardNanos = answeredNanos;
    this.pingedNanos = answeredNanos;
    this.suspectUntilNanos = answeredNanos;
  }

  /** Returns the last answer. */
  Health last() {
    return last;
  }

  boolean isDeclaredSpare() {
    return declaredSpare;
  }

  boolean isAsking() {
    return asking;
  }

  /** Returns whether a ping has been unanswered for {@code time}, whatever else has arrived. */
  boolean isUnconfirmedFor(Duration time) {
    return pinging && context.hasPassed(time, pingedNanos);
  }

  /** Sends a health request, which also tells the node whether this link is a spare. */
  private void ask(boolean spare, boolean wait) {
    if (!asking) {
      asking = true;
      arrived = false;
      announcedAtQuestion = announced;
      declaredSpare = spare;
      askedNanos = context.now();
      connection
          .probe(spare, wait)
          .whenComplete((health, failure) -> context.onEvent(() -> answered(health)));
    }
    ping();
  }

  /** Asks again, unless the last question or answer is more recent than {@code pause}. */
  void askEvery(Duration pause, boolean spare, boolean wait) {
    if (context.hasPassed(pause, answeredNanos)
        && (!asking || context.hasPassed(pause, pingedNanos))) {
      ask(spare, wait);
    }
  }

  /** Tells the node, which could close a spare, that this link now carries the calls. */
  void declareActive() {
    if (declaredSpare && !asking) {
      ask(false, false);
    }
  }

  /** Keeps what both sides know current, and finds a dead connection within about {@code idle}. */
  void maintain(Duration idle, boolean spare) {
    if (isOutdated() || declaredSpare != spare) {
      askEvery(asking ? idle : Duration.ZERO, spare, false);
    } else if (!last.ready()) {
      askEvery(idle, spare, false);
    } else if (!pinging && context.hasPassed(idle, heardNanos)) {
      ping();
      // Like a call, it is overdue only after a while. Otherwise a brief pause ends the link.
      quietNanos += FailoverTiming.overdueAfter(FailoverTiming.DEFAULT, Duration.ZERO).toNanos();
    }
  }

  void ping() {
    if (!pinging) {
      pinging = true;
      pingedNanos = context.now();
      quietNanos = pingedNanos;
      connection
          .ping()
          .whenComplete((pong, failure) -> context.onEvent(() -> ponged(failure == null)));
    } else if (quietNanos - context.now() > 0) {
      quietNanos = context.now();
    }
  }

  private void ponged(boolean answered) {
    if (!answered) {
      fault = "it did not answer a ping";
      return;
    }
    pinging = false;
    arrived = true;
    carriesFailedWrite = false;
    heardNanos = context.now();
  }

  private void answered(@Nullable Health health) {
    if (health == null) {
      fault = "it did not answer a health check";
      return;
    }
    asking = false;
    announcedAtAnswer = announcedAtQuestion;
    answeredNanos = context.now();
    if (health.ready()) {
      suspectUntilNanos = answeredNanos;
    }
    heardNanos = answeredNanos;
    quietNanos = answeredNanos;
    // An error names no store, but the node still serves the same one.
    last =
        health.store().isKnown()
            ? health
            : new Health(health.ready(), health.leader(), last.store(), last.caughtUp());
  }

  /** Marks the link as suspect until it answers that it is ready, but at most for {@code time}. */
  void suspect(Duration time) {
    suspectUntilNanos = context.now() + time.toNanos();
  }

  boolean isSuspect() {
    return context.now() - suspectUntilNanos < 0;
  }

  /** Records that the node has announced a change of the cluster. */
  void markOutdated() {
    announced++;
  }

  private boolean isOutdated() {
    return announcedAtAnswer != announced;
  }

  void markDraining() {
    draining = true;
  }

  /** Records that a write has timed out. It must not arrive later if it is still queued here. */
  void writeTimedOut() {
    carriesFailedWrite = pinging;
  }

  /** Starts all waits again, because this process was paused and has yet to read its input. */
  void forgivePause() {
    quietNanos = context.now();
    askedNanos = quietNanos;
  }

  /** Returns why the connection must be reset, or null. */
  @Nullable String fault(Duration patience) {
    Duration silence = silence();
    boolean tooLong =
        silence.compareTo(MAX_SILENCE) >= 0
            || (carriesFailedWrite && silence.compareTo(patience) >= 0);
    return tooLong ? "no response for " + DurationText.display(silence) : fault;
  }

  /** Other input counts, because the answer to a ping may be queued behind a large transfer. */
  Duration silence() {
    long seen = connection.progress();
    if (seen != progress) {
      progress = seen;
      heardNanos = context.now();
      quietNanos = heardNanos;
    }
    return pinging ? Durations.max(context.since(quietNanos), Duration.ZERO) : Duration.ZERO;
  }

  LinkState state(String id, boolean avoided) {
    return new LinkState(
        id,
        !draining,
        avoided,
        lastRole(),
        isOutdated(),
        silence(),
        context.since(heardNanos),
        asking && arrived ? context.since(askedNanos) : Duration.ZERO,
        last.ready(),
        context.since(answeredNanos));
  }

  private Role lastRole() {
    if (!last.ready() || !connection.identity().holdfast()) {
      return Role.UNKNOWN;
    }
    return last.leader().isEmpty() ? Role.LEADER : Role.FOLLOWER;
  }
}
