package io.holdfast.spring.database;

import static io.holdfast.spring.database.Access.REACTIVE;
import static io.holdfast.spring.database.Access.blocking;

import io.holdfast.locks.Hold;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.JobOptions;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.internal.model.RunAuthority;
import io.holdfast.spring.Applications;
import io.holdfast.spring.CurrentToken;
import io.holdfast.spring.ReactiveLocks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** One way in which an application increments a row under a lock, and what happens meanwhile. */
record Cell(Entry entry, Access access, Surrounding surrounding, Event event, boolean fenced) {
  private static final Executor THREADS = Schedulers.boundedElastic()::schedule;

  /** The latest run of each cell's job. */
  static final Map<String, RunAuthority> RUNS = new ConcurrentHashMap<>();

  enum Entry {
    BLOCKING,
    STAGE,
    MONO,
    LEADER,
    JOB
  }

  enum Surrounding {
    NONE,
    TRANSACTION_THAT_HAS_READ,
    NESTED_LOCK,
    REQUIRES_NEW
  }

  enum Event {
    NONE,
    CALLER_LEAVES,
    SLOW_COMMIT,
    CALLER_LEAVES_DURING_COMMIT,
    EVICTION
  }

  /** Thrown if a leader-only method was skipped. */
  static final class SkippedException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** Names the row and the lock. */
  String name() {
    return "%s-%s-%s-%s-%s"
        .formatted(entry, access, surrounding, event, fenced ? "fenced" : "plain");
  }

  /** Leadership excludes other processes, but not other callers in this one. */
  boolean usesLeadership() {
    return entry == Entry.LEADER || entry == Entry.JOB;
  }

  /** A blocking call has no other caller to leave than its thread, so it runs to its end. */
  boolean isPossible() {
    return !callerLeaves() || entry == Entry.STAGE || entry == Entry.MONO;
  }

  boolean callerLeaves() {
    return event == Event.CALLER_LEAVES || event == Event.CALLER_LEAVES_DURING_COMMIT;
  }

  /** Without a fence, Holdfast refuses any snapshot, and sees no transaction on another thread. */
  boolean isSupported() {
    // A stage's method and a leader's nested one have no fence of their own.
    boolean afterStatements =
        surrounding == Surrounding.TRANSACTION_THAT_HAS_READ
            ? !fenced || (entry == Entry.STAGE && access != Access.R2DBC)
            : surrounding == Surrounding.NESTED_LOCK && fenced && usesLeadership();
    if (Bank.MYSQL && afterStatements) {
      return false;
    }
    return fenced
        || event != Event.EVICTION
        || !(entry == Entry.STAGE || (entry == Entry.MONO && access != Access.R2DBC));
  }

  /** Returns one call, which runs {@code work} in a transaction under the lock. */
  Mono<Void> call(Mono<Void> work) {
    return switch (surrounding) {
      case NONE, REQUIRES_NEW -> enter(work);
      case TRANSACTION_THAT_HAS_READ ->
          // Nothing calls a job, so its own transaction reads before the fence.
          entry == Entry.JOB
              ? inJob(access.transaction(access.read(name()).then(body(access.fence(), work))))
              : access.transaction(
                  access
                      .read(name())
                      .then(fromReactiveCaller(enter(access.refresh(name()).then(work)))));
      case NESTED_LOCK ->
          usesLeadership()
              ? enter(locked(work, access == Access.R2DBC))
              : locked(enter(work), entry == Entry.MONO);
    };
  }

  private Mono<Void> fromReactiveCaller(Mono<Void> call) {
    return access == Access.R2DBC ? call.subscribeOn(Schedulers.boundedElastic()) : call;
  }

  private Mono<Void> locked(Mono<Void> work, boolean reactive) {
    return reactive
        ? REACTIVE.locked(name(), work)
        : blocking(task -> access.methods().locked(name(), task), work);
  }

  private Mono<Void> enter(Mono<Void> work) {
    Mono<Void> annotated = separately(access.fence(), work);
    Function<Hold, Mono<Void>> explicit =
        hold -> access.transaction(body(access.fence(hold), work));
    BlockingMethods methods = access.methods();
    return switch (entry) {
      case BLOCKING ->
          access == Access.R2DBC
              ? locked(access.transaction(body(access.fence(), work)), false)
              : blocking(
                  task -> {
                    if (fenced) {
                      methods.fencedTransaction(name(), task);
                    } else {
                      methods.lockedTransaction(name(), task);
                    }
                  },
                  annotated);
      case STAGE ->
          Mono.fromFuture(() ->
              methods.lockedStage(
                  name(),
                  () -> {
                    Hold hold = CurrentToken.hold();
                    return CompletableFuture.runAsync(() -> explicit.apply(hold).block(), THREADS);
                  }));
      case MONO ->
          access != Access.R2DBC
              ? REACTIVE.locked(
                  name(),
                  ReactiveLocks.hold()
                      .flatMap(
                          hold -> explicit.apply(hold).subscribeOn(Schedulers.boundedElastic())))
              : fenced
                  ? REACTIVE.fencedTransaction(name(), annotated)
                  : REACTIVE.lockedTransaction(name(), annotated);
      case LEADER -> asLeader(annotated);
      case JOB -> inJob(access.transaction(body(access.fence(), work)));
    };
  }

  private Mono<Void> body(Mono<Void> fence, Mono<Void> work) {
    return fenced ? fence.then(separately(fence, work)) : separately(fence, work);
  }

  private Mono<Void> separately(Mono<Void> fence, Mono<Void> work) {
    return surrounding == Surrounding.REQUIRES_NEW
        ? access.newTransaction(fenced ? fence.then(work) : work)
        : work;
  }

  private Mono<Void> asLeader(Mono<Void> work) {
    var ran = new AtomicBoolean();
    Mono<Void> noted = work.doFirst(() -> ran.set(true));
    BlockingMethods methods = access.methods();
    Mono<Void> call =
        access == Access.R2DBC
            ? fenced ? REACTIVE.fencedLeaderTransaction(noted) : REACTIVE.leaderTransaction(noted)
            : blocking(
                fenced ? methods::fencedLeaderTransaction : methods::leaderTransaction, noted);
    return call.then(
        Mono.defer(() -> ran.get() ? Mono.empty() : Mono.error(new SkippedException())));
  }

  /** Runs the work with a new term, as a new process would. */
  private Mono<Void> inJob(Mono<Void> work) {
    return Mono.using(
        () -> Jobs.on(Bank.STORE, options -> options.bucket(name())),
        jobs ->
            Mono.fromCallable(() -> runOnce(jobs, work))
                .flatMap(Mono::fromFuture)
                .publishOn(Schedulers.boundedElastic()),
        Jobs::close);
  }

  private CompletableFuture<Void> runOnce(Jobs jobs, Mono<Void> work) throws Exception {
    var result = new CompletableFuture<Void>();
    jobs.start(
        JobOptions.DEFAULT.onLeader(),
        Job.every(
            "task",
            Duration.ofDays(300),
            run -> {
              RUNS.put(name(), RunAuthority.current());
              try {
                // Unlike block(), this waits for the pipeline even if the run is interrupted.
                result.complete(work.toFuture().join());
              } catch (RuntimeException e) {
                result.completeExceptionally(e);
              }
            }));
    Applications.await(
        "the job",
        () -> !jobs.statusesAsync().exceptionally(missing -> List.of()).join().isEmpty());
    jobs.trigger("task");
    return result;
  }
}
