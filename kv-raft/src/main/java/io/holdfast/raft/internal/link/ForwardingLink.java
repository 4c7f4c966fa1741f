package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import java.util.function.Consumer;

/** A link that changes the messages of another, but not its connections. */
public interface ForwardingLink extends PeerLink {
  PeerLink link();

  /** Passes an incoming request on to {@code handler}, or answers it. */
  void receive(Message request, Consumer<Message> answer, PeerRequests handler);

  @Override
  default void serve(PeerRequests handler) {
    link()
        .serve(
            new PeerRequests() {
              @Override
              public void handle(Message request, Consumer<Message> answer) {
                receive(request, answer, handler);
              }

              @Override
              public boolean takesLong(Message request) {
                return handler.takesLong(request);
              }

              @Override
              public boolean isQuick(Message request) {
                return handler.isQuick(request);
              }
            });
  }

  @Override
  default boolean isConnected(Endpoint peer) {
    return link().isConnected(peer);
  }

  @Override
  default void disconnect(Endpoint peer) {
    link().disconnect(peer);
  }

  @Override
  default void close() {
    link().close();
  }
}
