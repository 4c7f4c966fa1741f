package io.holdfast.election;

import static java.util.Objects.requireNonNull;

import io.holdfast.election.internal.ElectionClient;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * The entry point for leader elections. Create one per process and close it at shutdown.
 * Thread-safe.
 *
 * <pre>{@code
 * try (Elections elections = Elections.on(store)) {
 *   // Returns at once. The task runs in each term, and is interrupted when the term ends.
 *   elections.election("importer").runWhileLeader(Bytes.utf8("host-1"), term -> {
 *     while (term.isLeader()) {
 *       processBatch("inbox", term.epoch());
 *     }
 *   });
 *   awaitShutdown();
 * }
 * }</pre>
 *
 * <p>The store usually comes from {@code RemoteStore.connect}, in {@code kv-net}. Close it last.
 */
public interface Elections extends AutoCloseable {
  /** The default bucket name. */
  String BUCKET = "elections";

  /**
   * Creates a client with default options and its own scheduler.
   *
   * @param store the store that keeps the elections
   * @return a client, which the caller must close
   */
  static Elections on(KeyValueStore store) {
    return on(store, options -> options);
  }

  /**
   * Creates a client with its own scheduler.
   *
   * @param store the store that keeps the elections
   * @param adjust customizes the default options, as in {@code options -> options.owner("host-1")}
   * @return a client, which the caller must close
   */
  static Elections on(KeyValueStore store, UnaryOperator<LocksOptions> adjust) {
    var options = new AtomicReference<LocksOptions>();
    var locks =
        Locks.on(
            store,
            defaults -> {
              var ours =
                  adjust.apply(defaults).bucketUnlessSet(BUCKET).purpose(Purpose.ELECTION.id());
              options.set(ours);
              return ours;
            });
    return new ElectionClient(locks, requireNonNull(options.get()));
  }

  /**
   * Creates a client that uses the scheduler of {@code options}. If metrics are enabled, elections
   * are reported by name and also count in the lock meters.
   *
   * @param store the store that keeps the elections
   * @param options the client's options; the bucket defaults to {@link #BUCKET} and must not be the
   *     lock bucket
   * @return a client, which the caller must close
   */
  static Elections on(KeyValueStore store, LocksOptions options) {
    var ours = options.bucketUnlessSet(BUCKET).purpose(Purpose.ELECTION.id());
    return new ElectionClient(Locks.on(store, ours), ours);
  }

  /**
   * Returns an election, without contacting the store.
   *
   * @param name a name as for {@link Locks#mutex}
   * @return the election
   * @throws io.holdfast.kv.InvalidArgumentException if the name is empty or too long
   */
  Election election(String name);

  /**
   * Shuts down gracefully: ends all campaigns, stops the tasks of leaders, waits for them to
   * resign, and closes the client. A task that is still running then is treated as in {@link
   * #close}.
   *
   * <p>If the store is down, it ends within {@code longest} plus the longer of {@link
   * LocksOptions#leaseTtl} and {@link LocksOptions#closeTimeout}, and the lease expires.
   *
   * @param longest the maximum time to wait for resignations
   * @return a future with whether all leaders resigned in time
   * @throws io.holdfast.kv.InvalidArgumentException if {@code longest} is negative; the client
   *     stays open
   */
  CompletableFuture<Boolean> drainAsync(Duration longest);

  /**
   * Calls {@link #drainAsync} and waits for the result.
   *
   * @param longest the maximum time to wait for resignations
   * @return whether all leaders resigned in time
   * @throws InterruptedException if interrupted while waiting
   */
  default boolean drain(Duration longest) throws InterruptedException {
    return Waiting.on(drainAsync(longest));
  }

  /**
   * Ends all campaigns, terms and observations. Waits at most {@link LocksOptions#closeTimeout} for
   * leaders' tasks and listeners, and as long again for the store, even on an interrupted thread.
   * If a task is still running then, its lease is no longer renewed, and the successor is elected
   * when the task returns or the lease expires. Idempotent.
   */
  @Override
  void close();
}
