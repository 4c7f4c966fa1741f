package io.holdfast.locks.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.WriteOptions;
import io.holdfast.locks.LockWorld;
import io.holdfast.locks.LocksOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class KeyWatcherTest {
  private static final List<String> HOLDERS = List.of("held.>");

  private final LockWorld world = new LockWorld(8);
  private final LockWorld.Peer peer = world.peer("alice");
  private final Session session =
      new Session(
          peer.link.store(), LocksOptions.on(peer.scheduler).random(new SplittableRandom(8)));
  private final List<Long> told = new ArrayList<>();
  private final KeyWatcher lookout =
      new KeyWatcher(session, entry -> told.add(entry.revision()), () -> {}, () -> {});

  private void waitSince(long lastSeen) {
    session.run(() -> lookout.waitFor(HOLDERS, lastSeen));
    world.settle();
  }

  private long change() {
    long revision = world.get(world.bucket().putAsync("held.1", Bytes.EMPTY, WriteOptions.DEFAULT));
    world.settle();
    return revision;
  }

  @Test
  void shouldRedeliverAnEventWhenWaitingFromAnOlderRevision() {
    waitSince(0);
    long before = world.lastRevision();
    long changed = change();
    assertEquals(List.of(changed), told);

    waitSince(before);

    assertEquals(List.of(changed, changed), told);
  }

  @Test
  void shouldIgnoreEventsAtOrBeforeTheReadRevision() {
    waitSince(0);
    long changed = change();

    waitSince(changed);
    long next = change();

    assertEquals(List.of(changed, next), told);
  }
}
