package io.holdfast.net.jetstream;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Handles one JetStream API verb. Runs on an event loop and must not block.
 */
@FunctionalInterface
interface ApiVerb {
  /**
 * Returns the fields of the response. May throw or fail with an {@link ApiError}.
 */
  CompletionStage<Map<String, Object>> answer(ApiRequest request);
}
