package io.holdfast.net.server.internal.jetstream.wire;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Handles one JetStream API verb. Runs on an event loop and must not block. */
@FunctionalInterface
public interface ApiHandler {
  /** Returns the fields of the response. May throw or fail with an {@link ApiError}. */
  CompletionStage<Map<String, Object>> handle(ApiRequest request);
}
