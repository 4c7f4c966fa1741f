package io.holdfast.locks.simulation;

import io.holdfast.locks.MultiHold;
import io.holdfast.locks.MultiLock;
import io.holdfast.locks.ReleaseOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Acquires two or three of four mutexes at a time, in any order. While a handle reports that it
 * holds them, the log must agree for each. No caller may wait forever.
 */
final class MultiLockPlay implements Play, LockChecker {
  private static final int LOCKS = 4;

  private final Fleet fleet;
  private final List<MultiHold> open = new ArrayList<>();

  MultiLockPlay(Fleet fleet) {
    this.fleet = fleet;
    fleet
        .world
        .server()
        .observe(
            new LockTable(
                MutexSimulation.BUCKET,
                List.of(this, new HoldersAreAliveSessions(fleet.violations))));
  }

  @Override
  public void settled(LockTable after) {
    for (var hold : open) {
      hold.tokens()
          .forEach((name, token) -> {
            var holder = after.holders().get(name);
            if ((holder == null || !holder.token().equals(token)) && hold.held()) {
              fleet.violations.add(
                  "ALL HELD", name + " " + token + " is said to be held, not " + holder);
            }
          });
    }
  }

  @Override
  public CompletableFuture<?> turn(Fleet.Member member) {
    var patience = fleet.upTo(Duration.ofSeconds(4)).plusMillis(1);
    var wanted = wanted(member);
    CompletableFuture<Optional<MultiHold>> asked =
        fleet.random.nextInt(4) == 0 ? wanted.tryAcquireAsync() : wanted.tryAcquireAsync(patience);
    if (fleet.random.nextInt(6) == 0) {
      member.soon(patience, () -> asked.cancel(false));
    }
    return asked.thenCompose(held ->
        held.map(all -> work(member, all))
            .orElseGet(() -> CompletableFuture.completedFuture(null)));
  }

  private CompletableFuture<ReleaseOutcome> work(Fleet.Member member, MultiHold held) {
    open.add(held);
    var worked = new CompletableFuture<Void>();
    boolean isLong = fleet.random.nextInt(4) == 0;
    member.soon(
        isLong ? Duration.ofSeconds(4) : Duration.ofMillis(200), () -> worked.complete(null));
    return member
        .engage(worked)
        .thenCompose(done -> {
          open.remove(held);
          return held.releaseAsync();
        });
  }

  @Override
  public List<CompletableFuture<?>> finale(List<Fleet.Member> living) {
    var turns = new ArrayList<CompletableFuture<?>>();
    for (int i = 0; i < 2 * living.size(); i++) {
      turns.add(
          wanted(living.get(i / 2))
              .acquireAsync(Duration.ofHours(1))
              .thenCompose(MultiHold::releaseAsync));
    }
    return turns;
  }

  private MultiLock wanted(Fleet.Member member) {
    int first = fleet.random.nextInt(LOCKS);
    int step = fleet.random.nextInt(1, LOCKS);
    return member
        .locks()
        .multiLock(
            IntStream.range(0, fleet.random.nextInt(2, 4))
                .mapToObj(i -> "L" + (first + i * step) % LOCKS)
                .toArray(String[]::new));
  }
}
