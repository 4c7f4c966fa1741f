package io.holdfast.net.server.internal.http;

import java.util.concurrent.CompletionStage;

/** Produces the response for one HTTP path. Thread-safe. */
@FunctionalInterface
public interface Page {
  /**
   * Returns the response. Runs on the server's only thread and must not block. The stage may
   * complete on any thread; a failure results in status 500.
   */
  CompletionStage<Answer> answer(PageRequest request);
}
