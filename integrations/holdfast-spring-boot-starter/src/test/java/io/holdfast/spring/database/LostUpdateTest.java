package io.holdfast.spring.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.Elections;
import io.holdfast.election.Leadership;
import io.holdfast.kv.Waiting;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.Locks;
import io.holdfast.schedule.internal.model.JobReport;
import io.holdfast.spring.Applications;
import io.holdfast.spring.database.Cell.Entry;
import io.holdfast.spring.database.Cell.Event;
import io.holdfast.spring.database.Cell.Surrounding;
import io.holdfast.spring.internal.method.ActiveHolds;
import io.holdfast.spring.internal.method.ApplicationLeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.springframework.dao.ConcurrencyFailureException;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Callers increment a row in every way that an application can. The row must equal the number of
 * commits, and every caller that waits must learn whether its own is among them.
 *
 * <p>A cell combines one way to take a lock with JDBC, JPA or R2DBC. A seventh of the cells run on
 * H2. All of them run on the database of {@code -Dholdfast.jdbc} and {@code -Dholdfast.r2dbc},
 * where the test drops its tables. {@code -Dholdfast.cells=REGEX} selects cells.
 */
@Tag("G48")
@Tag("G49")
@Tag("extended")
class LostUpdateTest {
  private static final int CALLERS = 4;
  private static final Duration SLOW = Duration.ofMillis(60);

  /** H2 runs a sample. The step is coprime to the size of every dimension. */
  private static final int STEP = Bank.H2 ? 7 : 1;

  private static final String ONLY = System.getProperty("holdfast.cells", ".*");

  @TestFactory
  Stream<DynamicTest> shouldLoseNoUpdate() throws Exception {
    // The application has one leader, so its cells take turns.
    var locks = Executors.newFixedThreadPool(3);
    var leader = Executors.newSingleThreadExecutor();
    var tests = new ArrayList<DynamicTest>();
    List<Cell> cells = cells();
    for (int i = 0; i < cells.size(); i += STEP) {
      Cell cell = cells.get(i);
      if (cell.isPossible() && cell.isSupported() && cell.name().matches(ONLY)) {
        var threads = cell.entry() == Entry.LEADER ? leader : locks;
        var result = threads.submit(() -> run(cell));
        tests.add(DynamicTest.dynamicTest(cell.name(), result::get));
      }
    }
    locks.shutdown();
    leader.shutdown();
    return tests.stream();
  }

  private static List<Cell> cells() {
    var cells = new ArrayList<Cell>();
    for (Entry entry : Entry.values()) {
      for (Access access : Access.values()) {
        for (Surrounding surrounding : Surrounding.values()) {
          for (Event event : Event.values()) {
            cells.add(new Cell(entry, access, surrounding, event, true));
            cells.add(new Cell(entry, access, surrounding, event, false));
          }
        }
      }
    }
    return cells;
  }

  /** The first caller meets the event between its read and its commit, while the others compete. */
  private static Void run(Cell cell) throws Exception {
    Bank.open(cell.name());
    Access access = cell.access();
    var underWay = new CompletableFuture<Void>();
    Mono<Void> disturbed =
        access
            .read(cell.name())
            .flatMap(
                balance -> event(cell, underWay).then(access.write(cell.name(), balance + 1, 0)));
    var calls = new ArrayList<CompletableFuture<Void>>();
    var written = new CompletableFuture<Void>();
    calls.add(start(cell, disturbed.doOnTerminate(() -> written.complete(null))));
    CompletableFuture.anyOf(underWay, calls.get(0))
        .handle((value, error) -> value)
        .get(1, TimeUnit.MINUTES);
    boolean leaves = cell.callerLeaves();
    if (leaves) {
      calls.get(0).cancel(false);
    }
    for (int caller = 1; caller < CALLERS; caller++) {
      if (cell.usesLeadership()) {
        failureOf(calls.get(caller - 1));
      }
      // Cancelling does not stop blocking work, and its late write might not be seen below.
      Mono<Void> alone =
          Mono.fromRunnable(() ->
              assertTrue(
                  !leaves || access == Access.R2DBC || written.isDone(),
                  "the first call still runs"));
      calls.add(start(cell, alone.then(access.increment(cell.name(), caller))));
    }
    check(cell, calls);
    if (cell.entry() == Entry.LEADER && cell.event() == Event.EVICTION) {
      // A candidate that keeps losing its terms waits longer before each campaign.
      var leader = Bank.CONTEXT.getBean(ApplicationLeader.class);
      var stopped = new CompletableFuture<Void>();
      leader.stop(() -> stopped.complete(null));
      stopped.get(1, TimeUnit.MINUTES);
      leader.start();
    }
    return null;
  }

  private static CompletableFuture<Void> start(Cell cell, Mono<Void> work) throws Exception {
    if (cell.entry() == Entry.LEADER) {
      Applications.await(
          "leadership",
          () ->
              Bank.CONTEXT
                  .getBean(ApplicationLeader.class)
                  .term()
                  .filter(Leadership::isLeader)
                  .isPresent());
    }
    // Cancelling must not interrupt the thread that subscribes.
    var result = new CompletableFuture<Void>();
    Schedulers.boundedElastic()
        .schedule(() -> {
          var subscription =
              cell.call(work)
                  .subscribe(null, result::completeExceptionally, () -> result.complete(null));
          var _ = result.whenComplete((value, error) -> subscription.dispose());
        });
    return result;
  }

  private static Mono<Void> event(Cell cell, CompletableFuture<Void> underWay) {
    Access access = cell.access();
    Mono<Void> slowly =
        Mono.<Void>fromRunnable(() -> underWay.complete(null)).then(access.pause(SLOW));
    return switch (cell.event()) {
      case NONE, CALLER_LEAVES -> slowly;
      case SLOW_COMMIT, CALLER_LEAVES_DURING_COMMIT -> access.duringCommit(slowly);
      case EVICTION ->
          Mono.defer(() -> access.await(evict(cell)))
              .then(slowly)
              .doFinally(signal -> underWay.complete(null));
    };
  }

  /** Evicts the holder, and completes when it knows of the loss. */
  private static CompletableFuture<Void> evict(Cell cell) {
    if (!cell.usesLeadership()) {
      var hold =
          Bank.CONTEXT.getBean(ActiveHolds.class).list().stream()
              .filter(each -> each.name().equals(cell.name()))
              .findFirst()
              .orElseThrow();
      return evict(Locks.BUCKET, cell.name(), hold::held);
    }
    if (cell.entry() == Entry.LEADER) {
      Leadership term = Bank.CONTEXT.getBean(ApplicationLeader.class).term().orElseThrow();
      return evict(Elections.BUCKET, term.election(), term::isLeader);
    }
    return evict(cell.name(), JobReport.ELECTION, Cell.RUNS.get(cell.name())::held);
  }

  private static CompletableFuture<Void> evict(String bucket, String lock, BooleanSupplier held) {
    return CompletableFuture.runAsync(
        () -> {
          try (var locks = Locks.on(Bank.STORE, options -> options.bucket(bucket))) {
            assertTrue(locks.evict(lock, locks.holder(lock).orElseThrow()));
            Applications.await("the loss", () -> !held.getAsBoolean());
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        },
        Schedulers.boundedElastic()::schedule);
  }

  private static Throwable failureOf(CompletableFuture<Void> call) throws Exception {
    return call.handle((value, error) -> error == null ? null : Waiting.causeOf(error))
        .get(1, TimeUnit.MINUTES);
  }

  private static void check(Cell cell, List<CompletableFuture<Void>> calls) throws Exception {
    var failures = new ArrayList<Throwable>();
    for (var call : calls) {
      failures.add(failureOf(call));
    }
    Applications.await("the release", () -> Bank.LOCKS.holderAsync(cell.name()).join().isEmpty());
    List<Integer> committed =
        Bank.SQL.queryForList(
            "SELECT caller FROM ledger WHERE account = ?", Integer.class, cell.name());
    assertEquals(committed.size(), Bank.balance(cell.name()), "an update was lost");
    for (int caller = 0; caller < CALLERS; caller++) {
      Throwable failure = failures.get(caller);
      if (caller == 0 && cell.event() == Event.EVICTION) {
        var lost = assertInstanceOf(LockLostException.class, failure);
        assertEquals(LockLostException.Outcome.NOT_COMMITTED, lost.outcome());
        assertFalse(committed.contains(0), "the work of a lost lock was committed");
      } else if (failure == null) {
        assertTrue(committed.contains(caller), "a call reported success without a commit");
      } else if (!calls.get(caller).isCancelled()) {
        assertFalse(committed.contains(caller), "a call failed after its commit");
        if (caller == 0 || !mayRefuse(cell, failure)) {
          throw new AssertionError("caller " + caller + " failed", failure);
        }
      }
    }
  }

  /** A transaction that read before the lock may have an old snapshot. */
  private static boolean mayRefuse(Cell cell, Throwable failure) {
    return cell.surrounding() == Surrounding.TRANSACTION_THAT_HAS_READ
        && Bank.MYSQL
        && failure instanceof ConcurrencyFailureException;
  }
}
