package io.holdfast.spring.database;

import static io.holdfast.spring.database.Access.R2DBC;
import static io.holdfast.spring.database.Access.REACTIVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.spring.Applications;
import io.holdfast.spring.ReactiveLocks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Timeout(60)
@Tag("G48")
class ReactiveTest {
  private static void awaitRelease(String name) throws Exception {
    Applications.await("the release", () -> Bank.LOCKS.holderAsync(name).join().isEmpty());
  }

  @Test
  void shouldPropagateTheFencingTokenAcrossThreadsAndNestedCalls() {
    var later = Mono.delay(Duration.ofMillis(1)).then(ReactiveLocks.token());
    var tokens = REACTIVE.locked("token", later.zipWith(REACTIVE.locked("token", later))).block();

    assertEquals(tokens.getT1(), tokens.getT2());
    assertThrows(IllegalStateException.class, later::block);
  }

  @Test
  void shouldRunALongChainOfStepsInATransaction() {
    Mono<Integer> sequence = Mono.just(0);
    Flux<Integer> values = Flux.empty();
    for (int i = 0; i < 5_000; i++) {
      sequence = sequence.then(Mono.just(i));
      values = values.concatWith(Mono.just(i));
    }

    var last = new AtomicInteger();

    R2DBC.transaction(values.then(sequence).doOnNext(last::set).then()).block();

    assertEquals(4_999, last.get());
  }

  @Test
  void shouldKeepALockThatIsReleasedOnTheSignalOfASharedResult() throws Exception {
    R2DBC.transaction(Mono.empty()).block();
    var hold = Bank.LOCKS.mutex("shared").acquire(Duration.ofMinutes(1));
    var answer = new CompletableFuture<Integer>();
    Mono<Integer> shared = Mono.fromFuture(answer).cache();
    shared.subscribe();
    var kept = new AtomicBoolean();
    Mono<Integer> release =
        shared
            .doOnSubscribe(waiting -> answer.completeOnTimeout(1, 100, TimeUnit.MILLISECONDS))
            .doOnNext(value -> hold.close())
            .doOnNext(value -> kept.set(hold.held()));

    R2DBC.transaction(release.then()).block();

    assertTrue(kept.get());
    awaitRelease("shared");
  }

  @Test
  void shouldLetAComputedValueBeReadOnAThreadThatMustNotBlock() {
    R2DBC.transaction(Mono.empty()).block();
    var read = Mono.delay(Duration.ZERO).map(tick -> Mono.fromSupplier(() -> 7).block());

    assertEquals(7, read.block());
  }

  @Test
  void shouldRunConcurrentCallsInOneTransactionOneAtATime() throws Exception {
    Bank.open("branches");
    Mono<Void> calls =
        Flux.range(0, 20)
            .flatMap(caller ->
                REACTIVE.fencedTransaction("branches", R2DBC.increment("branches", caller)))
            .then();

    R2DBC.transaction(calls).block();
    REACTIVE.locked("branches", calls).block();

    assertEquals(40, Bank.balance("branches"));
    awaitRelease("branches");
  }

  @Test
  void shouldReleaseTheLockIfTheSubscriberCancelsASuspendedTransaction() throws Exception {
    Bank.open("suspended");
    var waiting = new CompletableFuture<Void>();
    Mono<Void> audit =
        REACTIVE.newTransaction(Mono.fromRunnable(() -> waiting.complete(null)).then(Mono.never()));
    Mono<Void> deposit = REACTIVE.lockedTransaction("suspended", R2DBC.read("suspended").then());
    var subscription = R2DBC.transaction(deposit.then(audit)).subscribe();
    waiting.get();
    assertTrue(Bank.LOCKS.holder("suspended").isPresent());

    subscription.dispose();

    awaitRelease("suspended");
  }

  @Test
  void shouldRollBackAndReleaseTheLockIfTheSubscriberCancels() throws Exception {
    Bank.open("left");
    var written = new CompletableFuture<Void>();
    var finish = new CompletableFuture<Void>();
    Mono<Void> work =
        R2DBC
            .increment("left", 0)
            .doOnSuccess(done -> written.complete(null))
            .then(Mono.fromFuture(finish));
    var subscription = REACTIVE.fencedTransaction("left", work).subscribe();
    written.get();
    subscription.dispose();
    finish.complete(null);
    REACTIVE.fencedTransaction("left", R2DBC.increment("left", 1)).block();
    assertEquals(1, Bank.balance("left"));
  }

  @Test
  void shouldFenceEveryAttemptOfARetry() {
    var attempts = new AtomicInteger();
    Mono<Void> work =
        Mono.defer(() ->
            attempts.incrementAndGet() < 3
                ? Mono.error(new IllegalStateException("fails on purpose"))
                : Mono.empty());

    REACTIVE.retried("retried", work).block();

    assertEquals(3, attempts.get());
    assertEquals(
        1,
        Bank.SQL.queryForObject(
            "SELECT COUNT(*) FROM holdfast_fence WHERE resource = 'retried'", Integer.class));
  }
}
