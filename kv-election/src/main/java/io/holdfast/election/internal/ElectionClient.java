package io.holdfast.election.internal;

import io.holdfast.election.Election;
import io.holdfast.election.Elections;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Implements each election as a mutex whose holder is the leader and whose token is the epoch.
 * Thread-safe.
 */
public final class ElectionClient implements Elections {
  private static final Log log = Log.of(ElectionClient.class);

  private final Locks locks;
  private final Duration closeTimeout;
  private final Candidacies candidacies;
  private final ElectionListener events;
  private final AtomicBoolean warned = new AtomicBoolean();

  public ElectionClient(Locks locks, LocksOptions options) {
    this.locks = locks;
    this.closeTimeout = options.closeTimeout();
    this.candidacies = new Candidacies(options);
    this.events = options.meters().isEmpty() ? ElectionListener.NONE : ElectionMeters.of(options);
  }

  @Override
  public Election election(String name) {
    return new MutexElection(locks, Role.leader(name), events, candidacies);
  }

  @Override
  public CompletableFuture<Boolean> drainAsync(Duration longest) {
    if (longest.isNegative()) {
      throw new InvalidArgumentException(
          "drain timeout must be zero or more, got " + DurationText.of(longest));
    }
    var resigned = candidacies.closeAsync();
    return locks
        .drainAsync(longest)
        .thenApply(report -> {
          if (!report.isComplete() && !resigned.isDone() && !longest.isZero()) {
            warnOfLeader("drain", longest);
          }
          return report.isComplete();
        });
  }

  @Override
  public void close() {
    try {
      Closing.await(candidacies::closeAsync, closeTimeout);
    } catch (ExecutionException | TimeoutException e) {
      warnOfLeader("close", closeTimeout);
    }
    locks.close();
    events.closed();
  }

  private void warnOfLeader(String operation, Duration timeout) {
    if (!warned.getAndSet(true)) {
      log.warn(
          "A leader did not resign within the {} timeout of {}; its successor is elected when"
              + " its task returns or its lease expires",
          operation,
          DurationText.display(timeout));
    }
  }
}
