package io.holdfast.junit;

import io.holdfast.junit.internal.HeldLocks;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The injectable resources of a test on an in-memory store, created on demand. Thread-safe: guarded
 * by this object.
 */
final class TestStore implements AutoCloseable {
  private static final Map<Class<?>, Function<TestStore, Object>> PARTS =
      Map.of(
          KeyValueStore.class,
          it -> it.own.store(),
          Locks.class,
          it -> it.own.locks(),
          HoldfastTime.class,
          it -> it.time,
          HoldfastProcess.class,
          it -> it.process("process-" + it.processes.size()),
          HoldfastServer.class,
          TestStore::server);

  private final TestWorld world;
  private final boolean shared;
  private final String lockBucket;
  private final List<HoldfastProcess> processes = new ArrayList<>();

  /** Processes that the test left paused. They count as crashed, so their watches are not leaks. */
  private final Set<HoldfastProcess> leftPaused = new HashSet<>();

  private final HoldfastProcess own;
  private final HoldfastProcess checks;
  private final HoldfastTime time;
  private @Nullable HoldfastServer server;

  private TestStore(TestWorld world, @Nullable HoldfastProcess application, String lockBucket) {
    this.world = world;
    this.shared = application != null;
    this.lockBucket = lockBucket;
    this.own = process("test");
    this.checks = process("checks");
    this.time =
        new HoldfastTime(
            world.scheduler(), own, application == null ? List.of(own) : List.of(own, application));
  }

  /** Starts a store that ends with these resources. */
  static TestStore start() {
    return new TestStore(new TestWorld(), null, Locks.BUCKET);
  }

  /** Joins the store of an application that outlives these resources. */
  static TestStore beside(TestWorld world, HoldfastProcess application, String lockBucket) {
    return new TestStore(world, application, lockBucket);
  }

  /** Returns whether an application uses the store too, so that a held lock is no leak. */
  boolean isShared() {
    return shared;
  }

  static boolean has(Class<?> type) {
    return PARTS.containsKey(type);
  }

  /** Returns the resource for a {@linkplain #has supported} parameter type. */
  synchronized Object part(Class<?> type) {
    return Objects.requireNonNull(PARTS.get(type), type::getName).apply(this);
  }

  private synchronized HoldfastProcess process(String name) {
    var process = world.start(name, lockBucket);
    processes.add(process);
    return process;
  }

  private HoldfastServer server() {
    if (server == null) {
      HoldfastProcess serving = process("server");
      server = new HoldfastServer(serving.connection(), serving);
    }
    return server;
  }

  /** Returns the held locks, after resuming paused processes so that they can release theirs. */
  synchronized List<String> heldLocks() throws InterruptedException {
    List<String> held = HeldLocks.in(checks.store());
    if (held.isEmpty()) {
      return held;
    }
    processes.stream().filter(process -> !process.runs()).forEach(leftPaused::add);
    processes.forEach(HoldfastProcess::wake);
    return HeldLocks.in(checks.store());
  }

  /**
   * Closes the injected lock clients and their watches. Skips paused processes, which count as
   * crashed.
   */
  synchronized void closeLocks() {
    processes.stream().filter(HoldfastProcess::runs).forEach(HoldfastProcess::closeLocks);
  }

  /** Returns the number of open watches as one element, or an empty list if none. */
  synchronized List<String> openWatches() {
    long open =
        processes.stream()
            .filter(process -> process.runs() && !leftPaused.contains(process))
            .mapToLong(HoldfastProcess::openWatches)
            .sum();
    return open == 0 ? List.of() : List.of(Long.toString(open));
  }

  /** Closes the server, the processes and, unless it is shared, the store. Idempotent. */
  @Override
  public synchronized void close() {
    if (server != null) {
      server.stop();
    }
    processes.forEach(world::stop);
    if (!shared) {
      world.close();
    }
  }
}
