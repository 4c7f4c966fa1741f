package io.holdfast.kv.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FairLimiterTest {
  private final List<String> started = new ArrayList<>();

  private FairLimiter.Permit submit(FairLimiter limiter, String name) {
    return limiter.submit(name.charAt(0), permit -> started.add(name));
  }

  @Test
  void shouldLimitEachKeyAndTheTotal() {
    var limiter = new FairLimiter(1, 2);
    var first = submit(limiter, "a1");
    List.of("a2", "b1", "c1").forEach(name -> submit(limiter, name));
    assertEquals(List.of("a1", "b1"), started);

    first.release();
    first.release();

    assertEquals(List.of("a1", "b1", "c1"), started);
    assertEquals(1, limiter.waiting('a'));
  }

  @Test
  void shouldSkipCancelledAndFailingTasks() {
    var limiter = new FairLimiter(10);
    var heavy = limiter.submit('a', 50, permit -> {});
    submit(limiter, "a1").release();
    limiter.submit(
        'a',
        50,
        permit -> {
          throw new IllegalStateException("planted");
        });
    submit(limiter, "a2");
    assertEquals(List.of(), started);

    heavy.release();

    assertEquals(List.of("a2"), started);
  }

  @Test
  void shouldDrainALongBacklogWithoutRecursion() {
    var limiter = new FairLimiter(1);
    var first = submit(limiter, "a1");
    var finished = new AtomicInteger();
    for (int i = 0; i < 100_000; i++) {
      limiter.submit(
          'a',
          permit -> {
            permit.release();
            finished.incrementAndGet();
          });
    }

    first.release();

    assertEquals(100_000, finished.get());
  }
}
