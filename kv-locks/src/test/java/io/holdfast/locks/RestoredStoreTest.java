package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Watch;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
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
            proxy(KeyValueStore.class, world.store),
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

  /**
   * Wraps the store so that, after the restore, a bucket's watches receive only the first entry.
   */
  private <T> T proxy(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> {
              if (method.getName().equals("watch")) {
                return watch((Bucket) real, (WatchOptions) arguments[0], arguments[1]);
              }
              return wrapped(call(real, method, arguments));
            }));
  }

  private static Object call(Object real, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(real, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private Object wrapped(Object result) {
    if (result instanceof CompletionStage<?> stage) {
      return stage.thenApply(this::wrapped);
    }
    return result instanceof Bucket real ? proxy(Bucket.class, real) : result;
  }

  private Watch watch(Bucket real, WatchOptions options, Object listener) {
    var hears = (WatchListener) listener;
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
