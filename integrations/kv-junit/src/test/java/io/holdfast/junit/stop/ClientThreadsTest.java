package io.holdfast.junit.stop;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.config.ConfigView;
import io.holdfast.election.Elections;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.Locks;
import io.holdfast.schedule.Jobs;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The threads of a client belong to it, not to its callers. */
class ClientThreadsTest {
  /** Shorter than the minute after which idle threads end by themselves. */
  private static final Duration BOUND = Duration.ofSeconds(30);

  private static final InheritableThreadLocal<String> USER = new InheritableThreadLocal<>();

  private final KeyValueStore store = InMemoryStore.open();
  private final Set<Thread> before = Thread.getAllStackTraces().keySet();

  @AfterEach
  void closeStore() {
    store.close();
  }

  @Test
  void shouldLeakNoThreadsWhenAClientFailsToOpen() throws Exception {
    List<Executable> rejected =
        List.of(
            () -> Locks.on(store, options -> options.leaseTtl(Duration.ZERO)),
            () -> Elections.on(store, options -> options.leaseTtl(Duration.ZERO)),
            () -> Jobs.on(store, options -> options.leaseTtl(Duration.ZERO)),
            () -> ConfigView.on(store, "not a name", options -> options),
            () -> ConfigView.connecting(() -> store, "not a name", options -> options));

    rejected.forEach(open -> assertThrows(InvalidArgumentException.class, open));

    awaitNoNewThreads();
  }

  @Test
  void shouldLeakNoThreadsAfterAClientCloses() throws Exception {
    try (var locks = Locks.on(store)) {
      Eventually.within(BOUND, locks.mutex("a").acquireAsync(BOUND)).close();
    }

    awaitNoNewThreads();
  }

  @Test
  void shouldRunCallbacksWithTheCreatorsClassLoaderAndNoCallersThreadLocals() {
    record Context(ClassLoader loader, String user) {}
    var seen = new CompletableFuture<Context>();
    try (var elections = Elections.on(store)) {
      var caller =
          new Thread(() -> {
            USER.set("caller");
            elections
                .election("a")
                .runWhileLeader(
                    Bytes.EMPTY,
                    term ->
                        seen.complete(
                            new Context(
                                Thread.currentThread().getContextClassLoader(), USER.get())));
          });
      caller.setContextClassLoader(ClassLoader.getPlatformClassLoader());
      caller.start();

      Context context = Eventually.within(BOUND, seen);
      assertSame(Thread.currentThread().getContextClassLoader(), context.loader());
      assertNull(context.user());
    }
  }

  private void awaitNoNewThreads() throws Exception {
    Eventually.until(
        BOUND,
        "the client's threads have ended",
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread))
                .noneMatch(thread -> thread.getName().matches("holdfast-(locks|jobs|config).*")));
  }
}
