package io.holdfast.kv.internal.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LineWriterTest {
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> readable = new CompletableFuture<>();
  private final LineWriter writer = writer(Duration.ofSeconds(30));

  private LineWriter writer(Duration lineTimeout) {
    return new LineWriter("test", 3, lineTimeout, count -> lines.add("dropped " + count));
  }

  private void write(String line) {
    writer.submit(() -> lines.add(line), 1);
  }

  @AfterEach
  void unblock() {
    readable.complete(null);
  }

  @Test
  void shouldQueueUpToItsCapacityAndReportTheGap() {
    writer.submit(readable::join, 1);
    IntStream.range(0, 1000).forEach(i -> write("line " + i));
    assertEquals(List.of(), lines);

    unblock();
    writer.flush();
    write("later");
    writer.flush();

    assertEquals(List.of("line 0", "line 1", "dropped 998", "later"), lines);
  }

  @Test
  void shouldCountALineThatThrows() {
    writer.submit(
        () -> {
          throw new AssertionError("broken appender");
        },
        1);
    write("next");
    writer.flush();

    assertEquals(List.of("next", "dropped 1"), lines);
  }

  @Test
  void shouldStopWaitingForASeriesOfSlowLines() {
    for (int i = 0; i < 3; i++) {
      writer.submit(
          () -> new CompletableFuture<>().completeOnTimeout(1, 80, TimeUnit.MILLISECONDS).join(),
          1);
    }
    writer.flush();
    Thread caller = Thread.currentThread();
    var state = new CompletableFuture<Thread.State>();

    writer.submit(() -> state.complete(caller.getState()), 1);

    assertNotEquals(Thread.State.TIMED_WAITING, state.join());
  }

  @Test
  void shouldGiveUpAFlushAndKeepAnInterrupt() {
    LineWriter impatient = writer(Duration.ofMillis(10));
    Thread.currentThread().interrupt();

    impatient.submit(readable::join, 1);
    impatient.flush();

    assertTrue(Thread.interrupted());
    assertFalse(impatient.isIdle());
  }

  @Test
  void shouldKeepOneThreadUntilItsLastUserHasLeft() throws InterruptedException {
    writer.retain();
    writer.retain();
    Thread thread = writingThread();
    writer.release();
    assertSame(thread, writingThread());
    assertNull(thread.getContextClassLoader());

    writer.release();
    thread.join();

    assertNotSame(thread, writingThread());
  }

  private Thread writingThread() {
    var thread = new CompletableFuture<Thread>();
    writer.submit(() -> thread.complete(Thread.currentThread()), 1);
    return thread.join();
  }

  /** Repeated, because a pause of the machine makes any line slow. */
  @Test
  void shouldWaitAgainAfterAFastLine() {
    boolean waited = false;
    for (int i = 0; i < 100 && !waited; i++) {
      writer.submit(
          () -> new CompletableFuture<>().completeOnTimeout(1, 250, TimeUnit.MILLISECONDS).join(),
          1);
      write("fast");
      writer.flush();
      var written = new CompletableFuture<Integer>();
      writer.submit(() -> written.completeOnTimeout(1, 5, TimeUnit.MILLISECONDS).join(), 1);
      waited = written.isDone();
    }
    assertTrue(waited);
  }
}
