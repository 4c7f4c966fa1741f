package io.holdfast.net.remote.internal.request;

import java.util.concurrent.CompletionStage;

/** Sends calls to the server. */
@FunctionalInterface
public interface CallSender {
  /**
   * Sends a call and completes with the first definitive reply. Fails with {@link
   * io.holdfast.kv.UnavailableException} or {@link io.holdfast.kv.OverloadedException} if it had no
   * effect, or {@link io.holdfast.kv.IndeterminateException} if a write may have been applied.
   */
  CompletionStage<Reply> send(Call call);
}
