package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.connection.RequestService;
import io.holdfast.net.server.internal.jetstream.get.DirectGet;
import io.holdfast.net.server.internal.jetstream.wire.ApiRequest;
import io.holdfast.net.server.internal.jetstream.wire.ApiService;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;

/**
 * Routes {@code $JS.API.CONSUMER.MSG.NEXT.<stream>.<consumer>} requests to their consumers.
 * Thread-safe.
 */
public final class PullService implements RequestService {
  private static final String PREFIX = "$JS.API.CONSUMER.MSG.NEXT.";

  private final ConsumerRegistry consumers;

  public PullService(ConsumerRegistry consumers) {
    this.consumers = consumers;
  }

  @Override
  public boolean handles(String subject) {
    return subject.startsWith(PREFIX);
  }

  @Override
  public void handle(Request request, Reply reply) {
    String replyTo = reply.subject();
    if (replyTo == null) {
      return;
    }
    var call = new ApiRequest(request.subject().substring(PREFIX.length()), request, reply);
    StreamName stream = StreamName.ofStream(call.firstArgument());
    AbstractConsumer consumer =
        stream == null ? null : consumers.find(stream, call.furtherArguments());
    if (consumer == null) {
      reply.noResponders();
      return;
    }
    if (ApiService.wantsHigherLevel(request.headers())) {
      DirectGet.status(reply, "412 Required Api Level");
      return;
    }
    if (consumer instanceof PullConsumer pull) {
      pull.submit(replyTo, request.payload());
    } else {
      DirectGet.status(reply, "409 Consumer is push based");
    }
  }
}
