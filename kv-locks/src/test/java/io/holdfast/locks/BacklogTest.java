package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.locks.internal.client.LockClient;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Renewals and releases while the client's mailbox has far more tasks than it can run in a TTL. */
@Tag("G35")
class BacklogTest {
  private static final int TASKS = 40_000;

  private final LockWorld world = new LockWorld(3);
  private final LockWorld.Peer alice = world.peer("alice");
  private int ran;

  /** Each task takes a millisecond, in which the store and the timers go on. */
  private void flood() {
    Session session = ((LockClient) alice.locks).session();
    for (int i = 0; i < TASKS; i++) {
      session.post(() -> {
        ran++;
        world.time.advance(Duration.ofMillis(1));
      });
    }
  }

  @Test
  void shouldRenewTheLeaseDuringABacklog() {
    var held = alice.acquire("a");

    flood();
    world.time.runUntil(() -> ran == TASKS, TTL.multipliedBy(10));

    assertEquals(new HoldState.Held(), held.state());
  }

  @Test
  void shouldReleaseALockWithoutWaitingForQueuedTasks() {
    var held = alice.acquire("a");

    flood();
    int ranBefore = world.get(held.releaseAsync().thenApply(outcome -> ran));

    assertTrue(ranBefore < 10, "the release waited for " + ranBefore + " tasks");
  }
}
