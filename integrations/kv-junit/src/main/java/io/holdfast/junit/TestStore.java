package io.holdfast.junit;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.log.CommandLog;
import io.holdfast.kv.log.DirectLog;
import io.holdfast.kv.state.StateMachine;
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
 * An in-memory store and the injectable resources built on it, created on demand. Thread-safe:
 * guarded by this object.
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

  private final TestScheduler scheduler = TestScheduler.start();
  private final StateMachine state = new StateMachine();
  private final CommandLog log = DirectLog.open(state, scheduler);
  private final List<HoldfastProcess> processes = new ArrayList<>();

  /** Processes that the test left paused. They count as crashed, so their watches are not leaks. */
  private final Set<HoldfastProcess> leftPaused = new HashSet<>();

  private final HoldfastProcess own = process("test");
  private final HoldfastProcess checks = process("checks");
  private final HoldfastTime time = new HoldfastTime(scheduler, own);
  private @Nullable HoldfastServer server;

  static boolean has(Class<?> type) {
    return PARTS.containsKey(type);
  }

  /** Returns the resource for a {@linkplain #has supported} parameter type. */
  synchronized Object part(Class<?> type) {
    return Objects.requireNonNull(PARTS.get(type), type::getName).apply(this);
  }

  private synchronized HoldfastProcess process(String name) {
    var process = new HoldfastProcess(name, scheduler, log, state);
    processes.add(process);
    return process;
  }

  private HoldfastServer server() {
    if (server == null) {
      HoldfastProcess serving = process("server");
      server = new HoldfastServer(serving.localStore(), serving);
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

  /** Closes the server, processes, log and scheduler. Idempotent. */
  @Override
  public synchronized void close() {
    if (server != null) {
      server.stop();
    }
    processes.forEach(HoldfastProcess::close);
    log.close();
    scheduler.close();
  }
}
