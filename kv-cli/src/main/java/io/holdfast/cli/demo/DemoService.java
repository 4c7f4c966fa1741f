package io.holdfast.cli.demo;

import io.holdfast.config.ConfigOptions;
import io.holdfast.config.ConfigValue;
import io.holdfast.config.ConfigView;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.Scheduler;
import java.nio.file.Path;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulated service that watches one integer setting. Its observations are guarded by a lock,
 * whose condition signals updates.
 */
final class DemoService implements AutoCloseable {
  private final KeyValueStore store;
  private final ConfigView view;
  private final ConfigValue<Integer> number;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition updated = lock.newCondition();
  private int seen;
  private long seenNanos;
  private boolean inOrder = true;

  /**
   * Starts watching {@code key}.
   *
   * @param store this service's connection, which it closes
   * @param localCopy the file for its last known values, or null
   */
  DemoService(KeyValueStore store, String key, Scheduler threads, @Nullable Path localCopy)
      throws InterruptedException {
    this.store = store;
    var options = ConfigOptions.on(threads);
    this.view =
        ConfigView.on(
            store.bucket("settings"), localCopy == null ? options : options.localCopy(localCopy));
    this.number = view.value(key, 0);
    number.subscribe(this::onValue);
    number.onRejection(rejection -> signal());
    view.ready(Progress.TIMEOUT);
  }

  private void onValue(int value) {
    lock.lock();
    try {
      inOrder &= value >= seen;
      seen = value;
      seenNanos = System.nanoTime();
      updated.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void signal() {
    lock.lock();
    try {
      updated.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Waits for {@code value}. Returns its arrival time on the monotonic clock, or 0 on timeout. */
  long awaitValue(int value) throws InterruptedException {
    return await(() -> seen == value) ? seenNanos : 0;
  }

  /** Waits until the stored value is rejected. Returns false on timeout. */
  boolean awaitRejection() throws InterruptedException {
    return await(() -> number.rejection().isPresent());
  }

  private boolean await(BooleanSupplier wanted) throws InterruptedException {
    long left = Progress.TIMEOUT.toNanos();
    lock.lock();
    try {
      while (!wanted.getAsBoolean() && left > 0) {
        left = updated.awaitNanos(left);
      }
      return wanted.getAsBoolean();
    } finally {
      lock.unlock();
    }
  }

  int value() {
    return number.get();
  }

  String rejection() {
    return number.rejection().map(ConfigValue.Rejection::reason).orElse("no value was rejected");
  }

  /** Returns whether all values arrived in order. */
  boolean isInOrder() {
    lock.lock();
    try {
      return inOrder;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    view.close();
    store.close();
  }
}
