package io.holdfast.kv.internal.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.kv.internal.thread.Mailbox;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.spi.LocationAwareLogger;

@Timeout(60)
class LogTest {
  private record Line(Thread thread, String threadName, List<Object> call) {}

  private final CompletableFuture<Line> line = new CompletableFuture<>();
  private final Log log =
      new Log(
          (LocationAwareLogger)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {LocationAwareLogger.class},
                  (proxy, method, arguments) -> {
                    if (method.getName().equals("log")) {
                      Thread thread = Thread.currentThread();
                      line.complete(new Line(thread, thread.getName(), Arrays.asList(arguments)));
                    }
                    return true;
                  }));

  @Test
  void shouldKeepTheThreadPatternAndCauseOfAnApplicationsLine() {
    var cause = new IllegalStateException();

    log.warn("lock {}", "a", cause);

    List<Object> call = line.join().call();
    assertSame(Thread.currentThread(), line.join().thread());
    assertEquals(
        List.of(Log.class.getName(), LocationAwareLogger.WARN_INT, "lock {}"), call.subList(1, 4));
    assertEquals(List.of("a"), List.of((Object[]) call.get(4)));
    assertSame(cause, call.get(5));
  }

  @Test
  void shouldHandOffAMailboxsLineWithItsThreadNameAndPresentArguments() {
    var held = new ArrayList<>(List.of("a"));

    new Mailbox(Runnable::run).run(() -> log.info("locks {}", held));
    held.clear();

    assertNotSame(Thread.currentThread(), line.join().thread());
    assertEquals(Thread.currentThread().getName(), line.join().threadName());
    assertEquals(List.of("[a]"), List.of((Object[]) line.join().call().get(4)));
  }

  @Test
  void shouldHandOffTheLineOfABackgroundThread() {
    Thread thread = DaemonThreads.create("background", () -> log.info("applied"));
    thread.start();

    assertNotSame(thread, line.join().thread());
  }
}
