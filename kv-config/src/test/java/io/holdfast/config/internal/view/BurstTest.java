package io.holdfast.config.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Events that are all queued before the first call of a listener. */
class BurstTest {
  private static List<Integer> deliver(int events, Duration perCall) {
    var time = new VirtualScheduler(1);
    var queue =
        new ConflatingQueue<Integer>(new Mailbox(time), time.clock(), (older, newer) -> newer);
    var received = new ArrayList<Integer>();
    Consumer<Integer> listener =
        event -> {
          received.add(event);
          time.advance(perCall);
        };
    for (int i = 1; i <= events; i++) {
      queue.offer(listener, i);
    }
    time.run();
    return received;
  }

  @Test
  void shouldDeliverEveryEventToAFastListener() {
    assertEquals(List.of(1, 2, 3, 4), deliver(4, Duration.ZERO));
  }

  @Test
  void shouldDeliverOnlyTheLatestEventAfterASlowListenerCall() {
    assertEquals(List.of(1, 100), deliver(100, Duration.ofMillis(200)));
  }

  @Test
  void shouldBoundTheBacklog() {
    var received = deliver(1000, Duration.ZERO);
    assertEquals(16, received.size());
    assertEquals(1000, received.get(15));
  }
}
