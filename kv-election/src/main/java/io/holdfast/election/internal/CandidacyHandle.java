package io.holdfast.election.internal;

import io.holdfast.election.Candidacy;
import io.holdfast.election.CandidacyState;
import io.holdfast.election.Leadership;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.locks.internal.session.CallerContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The caller's handle to a {@link TermLoop}. */
public final class CandidacyHandle implements Candidacy {
  private static final Logger log = LoggerFactory.getLogger(CandidacyHandle.class);

  private final MutexElection election;
  private final TermHandler terms;
  private final Duration closeTimeout;
  private final CallerContext context;
  private final TermLoop loop;

  CandidacyHandle(
      MutexElection election,
      Bytes value,
      TermHandler terms,
      LocksOptions options,
      @Nullable Supervisor shared,
      Consumer<CandidacyHandle> whenClosed) {
    this.election = election;
    this.terms = terms;
    this.context = CallerContext.of(options);
    this.closeTimeout = options.closeTimeout();
    this.loop =
        new TermLoop(election, value, terms, options, shared, () -> whenClosed.accept(this));
  }

  void begin() {
    loop.begin();
  }

  /** Returns what a shared supervisor must check and recover. */
  public Supervisor.Client supervised() {
    return loop;
  }

  @Override
  public String election() {
    return election.name();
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
        election
            .waiting(candidate)
            .thenCompose(
                next ->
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
    if (terms.isWorker()) {
      throw new IllegalStateException(
          method
              + "() would deadlock when called by the leader's task or listener in election '"
              + election()
              + "': call "
              + method
              + "Async() instead");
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

  /** Starts closing, and returns what the calling thread can wait for: not its own work. */
  CompletableFuture<Void> closeForCaller() {
    var closed = closeAsync();
    return terms.isWorker() ? CompletableFuture.completedFuture(null) : closed;
  }

  @Override
  public void close() {
    try {
      Closing.await(this::closeForCaller, closeTimeout);
    } catch (TimeoutException e) {
      log.warn("Closing the candidacy in election '{}' continues in the background", election());
    } catch (ExecutionException e) {
      throw new IllegalStateException("unexpected failure while closing the candidacy", e);
    }
  }
}
