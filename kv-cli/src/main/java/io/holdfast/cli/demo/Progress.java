package io.holdfast.cli.demo;

import io.holdfast.cli.support.CliProcess;
import io.holdfast.kv.UnavailableException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Fails a demo that is stuck, but not one that is slow. Confined to the demo's main thread. */
final class Progress {
  /** The longest time that any step of a demo may take. */
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private long lastNanos = System.nanoTime();

  void made() {
    lastNanos = System.nanoTime();
  }

  /** Waits for the URL of a starting server, and kills one that is stuck. */
  static String awaitUrl(Process server, BufferedReader output, Path log) throws IOException {
    var stuck = new CompletableFuture<Void>();
    var _ =
        stuck
            .completeOnTimeout(null, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .thenRun(server.toHandle()::destroyForcibly);
    try {
      return CliProcess.url(output, log);
    } catch (UnavailableException e) {
      throw stuck.isDone() ? timedOut("a server did not start; see " + log) : e;
    } finally {
      stuck.cancel(false);
    }
  }

  /** Returns the next event. {@code reached} tells the user how far a failed demo has come. */
  <T> T next(BlockingQueue<T> events, String reached) throws InterruptedException {
    long left = TIMEOUT.toNanos() - (System.nanoTime() - lastNanos);
    T event = events.poll(left, TimeUnit.NANOSECONDS);
    if (event == null) {
      throw timedOut(reached);
    }
    return event;
  }

  private static DemoFailedException timedOut(String reached) {
    return new DemoFailedException(
        "the demo timed out after " + TIMEOUT.toSeconds() + " s without progress: " + reached);
  }
}
