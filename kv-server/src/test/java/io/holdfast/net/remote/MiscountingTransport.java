package io.holdfast.net.remote;

import io.holdfast.net.remote.internal.connection.ReconnectingTransport;
import java.util.function.Consumer;

/** A real transport whose deliveries report one more pending message than there is. */
final class MiscountingTransport extends ForwardingTransport {
  MiscountingTransport(RemoteOptions options) throws InterruptedException {
    super(ReconnectingTransport.connect(RemoteOptions.settingsOf(options)));
  }

  @Override
  public Subscription subscribe(String to, Consumer<Incoming> receiver) {
    return super.subscribe(to, message -> receiver.accept(oneMore(message)));
  }

  private static Incoming oneMore(Incoming message) {
    String reply = message.replyTo();
    if (!reply.startsWith("$JS.ACK.")) {
      return message;
    }
    int last = reply.lastIndexOf('.') + 1;
    return new Incoming(
        message.subject(),
        reply.substring(0, last) + (Long.parseLong(reply.substring(last)) + 1),
        message.status(),
        message.statusText(),
        message.headers(),
        message.payload());
  }
}
