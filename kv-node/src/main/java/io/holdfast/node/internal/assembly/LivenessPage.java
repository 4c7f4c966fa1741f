package io.holdfast.node.internal.assembly;

import io.holdfast.net.server.internal.http.Answer;
import io.holdfast.net.server.internal.http.Page;
import io.holdfast.net.server.internal.http.PageRequest;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Answers {@code /healthz} from before the store opens until it fails for good. Thread-safe. */
final class LivenessPage implements Page {
  private volatile boolean failed;

  void fail() {
    failed = true;
  }

  @Override
  public CompletionStage<Answer> answer(PageRequest request) {
    return CompletableFuture.completedStage(
        failed
            ? Answer.text(503, "failed: the store has stopped; see the log")
            : Answer.text(200, "alive"));
  }

  /** Returns the pages to serve while the data is loading. */
  Map<String, Page> startupPages() {
    Page starting =
        _ -> CompletableFuture.completedStage(Answer.text(503, "not ready: the node is starting"));
    return Map.of("/healthz", this, "/readyz", starting, "/metrics", starting, "/status", starting);
  }
}
