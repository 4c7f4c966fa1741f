package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.log.Sender;
import io.holdfast.net.internal.wire.ExtensionNames;
import io.holdfast.net.server.internal.access.Identity;
import io.holdfast.net.server.internal.protocol.Message;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes a response on the requester's event loop. Most responses go to that connection, and the
 * thread that produced the response is spared the routing.
 */
record RoutedReply(Router router, Connection requester, Message request, boolean reachedSubscribers)
    implements Reply {
  @Override
  public @Nullable String subject() {
    return request.replyTo();
  }

  @Override
  public void send(Headers headers, Bytes payload) {
    String replyTo = request.replyTo();
    if (replyTo != null) {
      var answer = new Message(replyTo, null, headers.block(), payload);
      if (requester.loop().inEventLoop()) {
        // Another thread may have queued the replies to earlier requests.
        requester.inOrder(() -> route(answer));
      } else {
        requester.later(() -> route(answer));
      }
    }
  }

  private void route(Message answer) {
    Identity user = requester.identity();
    boolean secured = user != null && !user.equals(Identity.ANYONE);
    router.reply(answer, requester, secured && request.subject().startsWith(ExtensionNames.PREFIX));
  }

  @Override
  public void noResponders() {
    if (!reachedSubscribers) {
      requester.execute(() -> router.noResponders(requester, request));
    }
  }

  @Override
  public void sendAway() {
    requester.later(requester::sendAway);
  }

  @Override
  public boolean isAbandoned() {
    return requester.isClosed();
  }

  @Override
  public <T> CompletionStage<T> scan(Supplier<CompletionStage<T>> work) {
    return router.bulkBudget().scan(requester, work);
  }

  @Override
  public <T> CompletionStage<T> large(long bytes, Supplier<CompletionStage<T>> work) {
    return router.bulkBudget().reply(requester, bytes, requester::afterBacklog, work);
  }

  @Override
  public <T> CompletionStage<T> trackWrite(CompletionStage<T> write) {
    requester.input().track(request.size(), write);
    return write;
  }

  @Override
  public Executor eventLoopOr(Executor fallback) {
    return requester::later;
  }

  @Override
  public Sender sender(MessageId id, long after) {
    return requester.chains().next(id, after);
  }
}
