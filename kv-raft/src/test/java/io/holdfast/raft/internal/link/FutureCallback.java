package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Completes a future with the reply, on {@code executor} or, if that is null, on the link's. */
record FutureCallback(CompletableFuture<Message> reply, Executor executor)
    implements InvokeCallback {
  @Override
  public void complete(Object result, Throwable error) {
    if (error == null) {
      reply.complete((Message) result);
    } else {
      reply.completeExceptionally(error);
    }
  }
}
