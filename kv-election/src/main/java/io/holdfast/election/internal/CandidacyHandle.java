package io.holdfast.election.internal;

import io.holdfast.election.Candidacy;
import io.holdfast.election.CandidacyState;
import io.holdfast.election.Leadership;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.locks.internal.session.CallerContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** The caller's handle to a {@link TermLoop}. */
final class CandidacyHandle implements Candidacy {
  private static final Log log = Log.of(CandidacyHandle.class);

  private final TermLoop loop;
  private final Duration closeTimeout;
  private final CallerContext context;

  CandidacyHandle(TermLoop loop, LocksOptions options) {
    this.loop = loop;
    this.closeTimeout = options.closeTimeout();
    this.context = CallerContext.of(options);
  }

  @Override
  public String election() {
    return loop.election.name();
  }

  @Override
  public CandidacyState state() {
    return loop.state();
  }

  @Override
  public Optional<Leadership> term() {
    return Optional.ofNullable(loop.term());
  }

  @Override
  public CompletableFuture<Void> resignAsync() {
    return context.around(loop.resign());
  }

  @Override
  public void resign() throws InterruptedException {
    checkMayWait("resign");
    Waiting.on(resignAsync());
  }

  @Override
  public CompletableFuture<Boolean> resignToAsync(String candidate) {
    return context.around(
        loop.election
            .waiting(candidate)
            .thenCompose(next ->
                next.map(this::resignTo)
                    .orElseGet(() -> CompletableFuture.completedFuture(false))));
  }

  private CompletableFuture<Boolean> resignTo(LockStatus.Waiter next) {
    MutexLeadership leading = loop.term();
    if (leading == null) {
      return CompletableFuture.completedFuture(false);
    }
    leading.prefer(next);
    return loop.resign()
        .thenCompose(settled -> leading.resignAsync())
        .thenApply(ReleaseOutcome.HANDED_OVER::equals);
  }

  @Override
  public CompletableFuture<Void> pauseAsync() {
    return context.around(loop.pause());
  }

  @Override
  public void pause() throws InterruptedException {
    checkMayWait("pause");
    Waiting.on(pauseAsync());
  }

  private void checkMayWait(String method) {
    if (loop.terms.isWorker()) {
      throw new IllegalStateException(
          "%s() would deadlock when called by the leader's task or listener in election '%s': call %sAsync() instead"
              .formatted(method, election(), method));
    }
  }

  @Override
  public void resume() {
    loop.resume();
  }

  @Override
  public CompletableFuture<Void> closeAsync() {
    return context.around(loop.close());
  }

  @Override
  public void close() {
    try {
      Closing.await(loop::closeForCaller, closeTimeout);
    } catch (TimeoutException e) {
      log.warn("Closing the candidacy in election '{}' continues in the background", election());
    } catch (ExecutionException e) {
      throw new IllegalStateException("unexpected failure while closing the candidacy", e);
    }
  }
}
