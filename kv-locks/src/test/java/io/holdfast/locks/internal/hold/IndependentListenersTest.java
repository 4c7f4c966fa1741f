package io.holdfast.locks.internal.hold;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.HoldState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Holds and leadership terms notify their listeners through this class. */
@Timeout(30)
class IndependentListenersTest {
  @Test
  void shouldNotifyAListenerOfTheEndWhileOthersBlockOrThrow() throws InterruptedException {
    var mayReturn = new CompletableFuture<Void>();
    var received = new LinkedBlockingQueue<HoldState>();
    try (var scheduler = ThreadScheduler.create("test")) {
      var callbacks = new StateCallbacks("term", scheduler, scheduler);
      callbacks.onState(now -> mayReturn.join());
      callbacks.onState(now -> {
        throw new IllegalStateException("a listener fails");
      });
      callbacks.onState(received::add);

      callbacks.publish(new HoldState.Released());

      assertEquals(new HoldState.Held(), received.take());
      assertEquals(new HoldState.Released(), received.take());
    } finally {
      mayReturn.complete(null);
    }
  }
}
