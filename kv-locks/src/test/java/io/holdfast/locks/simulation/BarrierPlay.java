package io.holdfast.locks.simulation;

import io.holdfast.kv.Entry;
import io.holdfast.locks.BarrierBrokenException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Processes meet at one barrier. One log entry must release all parties that arrived since the last
 * round, in the required number and with live leases. Those parties pass, and the others learn that
 * the round is broken.
 */
final class BarrierPlay implements Play {
  private static final String WAITING = "barrier.b.waiting.";

  private final Fleet fleet;
  private final int parties;
  private final Set<String> leases = new HashSet<>();
  private final Set<String> waiting = new HashSet<>();

  /** The parties that have arrived since the last round, including those that have left. */
  private final Set<String> came = new HashSet<>();

  private int passed;
  private int calls;
  private int toldPassed;
  private int toldBroken;

  BarrierPlay(Fleet fleet) {
    this.fleet = fleet;
    this.parties = fleet.random.nextInt(2, 5);
  }

  @Override
  public void changed(List<Entry> changes) {
    var goOn = new HashSet<String>();
    boolean broken = false;
    for (var entry : changes) {
      if (entry.key().startsWith("lease.")) {
        change(leases, entry);
      } else if (entry.key().startsWith(WAITING)) {
        change(waiting, entry);
        if (!entry.isMarker()) {
          came.add(entry.key());
        }
        broken |= entry.headers().first("Barrier-Broken").isPresent();
        if (entry.headers().first("Barrier-Passed").isPresent()) {
          goOn.add(entry.key());
        }
      }
    }
    if (!goOn.isEmpty()) {
      check(goOn);
    }
    if (broken || waiting.isEmpty()) {
      came.clear();
    }
  }

  private static void change(Set<String> live, Entry entry) {
    if (entry.isMarker()) {
      live.remove(entry.key());
    } else {
      live.add(entry.key());
    }
  }

  private void check(Set<String> goOn) {
    passed += goOn.size();
    if (goOn.size() != parties || !goOn.containsAll(came) || !waiting.isEmpty()) {
      fleet.violations.add("ALL THERE", goOn + " go on, of " + parties + "; came: " + came);
    }
  }

  @Override
  public CompletableFuture<?> turn(Fleet.Member member) {
    var patience = fleet.upTo(Duration.ofSeconds(4)).plusMillis(1);
    var call = await(member, patience);
    if (fleet.random.nextInt(10) == 0) {
      member.soon(patience, () -> call.cancel(false));
    }
    return member.engage(call);
  }

  private CompletableFuture<Integer> await(Fleet.Member member, Duration patience) {
    calls++;
    var call = member.locks().cyclicBarrier("b", parties).awaitAsync(patience);
    var _ =
        call.whenComplete((place, error) -> {
          if (error == null) {
            toldPassed++;
          } else if (error instanceof BarrierBrokenException) {
            toldBroken++;
          }
        });
    return call;
  }

  /** Two rounds. */
  @Override
  public List<CompletableFuture<?>> finale(List<Fleet.Member> living) {
    var turns = new ArrayList<CompletableFuture<?>>();
    for (int i = 0; i < 2 * parties; i++) {
      turns.add(await(living.get(i % living.size()), Duration.ofMinutes(5)));
    }
    return turns;
  }

  @Override
  public void judge() {
    if (passed < toldPassed || passed > calls - toldBroken) {
      fleet.violations.add(
          "TOLD",
          passed
              + " have gone on, of "
              + calls
              + "; told so: "
              + toldPassed
              + ", broken: "
              + toldBroken);
    }
  }
}
