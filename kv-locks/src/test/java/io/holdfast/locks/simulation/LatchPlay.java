package io.holdfast.locks.simulation;

import io.holdfast.kv.Entry;
import io.holdfast.locks.Latch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * One latch counts calls, once each. Others count the parts of a task, which several processes may
 * complete. A waiter passes only when the log shows a count of zero.
 */
final class LatchPlay implements Play {
  private static final String BY_CALLS = "calls";
  private static final int PARTS = 5;

  private final Fleet fleet;
  private final Map<String, Integer> left = new HashMap<>();
  private int confirmed;
  private int begun;

  LatchPlay(Fleet fleet) {
    this.fleet = fleet;
  }

  @Override
  public void changed(List<Entry> changes) {
    for (var entry : changes) {
      if (!entry.key().startsWith("latch.")) {
        continue;
      }
      int now = Integer.parseInt(entry.headers().first("Latch-Left").orElseThrow());
      Integer before = left.put(entry.key().substring("latch.".length()), now);
      if (before != null && now != before - 1) {
        fleet.violations.add("COUNTED ONCE", entry.key() + " went from " + before + " to " + now);
      }
    }
  }

  @Override
  public CompletableFuture<?> turn(Fleet.Member member) {
    var parts = byParts(member, fleet.random.nextInt(3));
    return switch (fleet.random.nextInt(3)) {
      case 0 -> {
        begun++;
        yield member
            .locks()
            .latch(BY_CALLS, Latch.MAX_COUNT)
            .countDownAsync()
            .thenRun(() -> confirmed++);
      }
      case 1 -> parts.countDownAsync("part " + fleet.random.nextInt(PARTS));
      default ->
          parts
              .awaitAsync(fleet.upTo(Duration.ofSeconds(4)).plusMillis(1))
              .thenAccept(open -> check(parts, open));
    };
  }

  private static Latch byParts(Fleet.Member member, int number) {
    return member.locks().latch("parts" + number, PARTS);
  }

  private void check(Latch latch, boolean open) {
    if (open && left.getOrDefault(latch.name(), PARTS) > 0) {
      fleet.violations.add("WAITED", latch.name() + " is said to be open at " + left);
    }
  }

  /** Two of them do each part, and all wait for it. */
  @Override
  public List<CompletableFuture<?>> finale(List<Fleet.Member> living) {
    var turns = new ArrayList<CompletableFuture<?>>();
    for (int i = 0; i < 2 * PARTS; i++) {
      var latch = byParts(living.get(i % living.size()), 3);
      turns.add(latch.countDownAsync("part " + i / 2));
      turns.add(latch.awaitAsync(Duration.ofMinutes(5)).thenAccept(open -> check(latch, open)));
    }
    return turns;
  }

  @Override
  public void judge() {
    int counted = Latch.MAX_COUNT - left.getOrDefault(BY_CALLS, Latch.MAX_COUNT);
    if (counted < confirmed || counted > begun) {
      fleet.violations.add(
          "COUNTED ONCE", counted + " counted, " + confirmed + " confirmed of " + begun);
    }
  }

  @Override
  public boolean mayStay(String key) {
    return key.startsWith("latch.");
  }
}
