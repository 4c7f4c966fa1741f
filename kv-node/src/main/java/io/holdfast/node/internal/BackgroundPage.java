package io.holdfast.node.internal;

import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.net.server.internal.http.Answer;
import io.holdfast.net.server.internal.http.HttpEndpoint;
import io.holdfast.net.server.internal.http.Page;
import io.holdfast.net.server.internal.http.PageRequest;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Renders a slow page on its own thread, so that probes are answered meanwhile. Thread-safe. */
public final class BackgroundPage implements Page, AutoCloseable {
  private final Page page;
  private final ExecutorService worker;

  public BackgroundPage(String threadName, Page page) {
    this.page = page;
    this.worker =
        new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(HttpEndpoint.MAX_CONNECTIONS),
            DaemonThreads.named(threadName));
  }

  @Override
  public CompletionStage<Answer> answer(PageRequest request) {
    try {
      return CompletableFuture.supplyAsync(() -> page.answer(request), worker)
          .thenCompose(answer -> answer);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(Answer.text(503, "too many requests: retry later"));
    }
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}
