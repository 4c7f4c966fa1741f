package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.simulation.support.ForwardingBucket;
import io.holdfast.simulation.support.ForwardingStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests locks while their store is restored from an older copy. */
class RestoredStoreTest {
  private final LockWorld world = new LockWorld(1);
  private final List<Entry> told = new ArrayList<>();
  private final List<WatchListener> listeners = new ArrayList<>();
  private boolean restored;

  @Test
  void shouldNotifyObserversOfTheHolderInARestoredStore() {
    List<String> holders = new ArrayList<>();
    var observer =
        Locks.on(
            new ForwardingStore(world.store, this::restorable),
            LocksOptions.on(world.time.client("observer")));
    observer.observe("a", holder -> holders.add(holder.owner()));
    world.settle();
    var held = world.peer("alice").acquire("a");
    world.settle();
    world.get(held.releaseAsync());
    world.peer("bob").acquire("a");
    world.settle();

    restored = true;
    listeners.get(0).onResync(new CompactedException("locks", 1));
    world.time.advance(LockWorld.TTL);

    assertEquals(List.of("alice", "bob", "alice"), holders);
  }

  /** Wraps a bucket so that, after the restore, its watches receive only the first entry. */
  private Bucket restorable(Bucket real) {
    return new ForwardingBucket(real) {
      @Override
      public Watch watch(WatchOptions options, WatchListener listener) {
        return startWatch(real, options, listener);
      }
    };
  }

  private Watch startWatch(Bucket real, WatchOptions options, WatchListener hears) {
    if (!options.filters().equals(List.of(LockKeys.of("a").lock()))) {
      return real.watch(options, hears);
    }
    if (restored) {
      hears.onEntry(told.get(0));
      hears.onSynced(told.get(0).revision());
      return real.watch(options.from(WatchOptions.Start.UPDATES), entry -> {});
    }
    listeners.add(hears);
    return real.watch(
        options,
        new WatchListener() {
          @Override
          public void onEntry(Entry entry) {
            told.add(entry);
            hears.onEntry(entry);
          }

          @Override
          public void onSynced(long revision) {
            hears.onSynced(revision);
          }
        });
  }
}
