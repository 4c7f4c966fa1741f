package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.connection.RequestService;
import io.holdfast.net.server.internal.jetstream.wire.PublishHeaders;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Routes acknowledgements and flow control replies to consumers. Ignores those for unknown
 * consumers or consumers that expect none. Thread-safe.
 */
public final class ControlService implements RequestService {
  private static final String FLOW = "$JS.FC.";
  private static final String ACK = "$JS.ACK.";

  /**
   * The tokens are stream, consumer, delivery count, stream sequence, consumer sequence, time and
   * pending count.
   */
  private static final int ACK_TOKENS = 7;

  private final ConsumerRegistry consumers;

  public ControlService(ConsumerRegistry consumers) {
    this.consumers = consumers;
  }

  @Override
  public boolean handles(String subject) {
    return subject.startsWith(FLOW) || subject.startsWith(ACK);
  }

  @Override
  public void handle(Request request, Reply reply) {
    String subject = request.subject();
    if (subject.startsWith(FLOW)) {
      String[] tokens = subject.substring(FLOW.length()).split("\\.", -1);
      if (tokens.length == 3 && find(tokens) instanceof PushConsumer consumer) {
        consumer.onFlowControlReply(subject);
      }
      return;
    }
    String[] tokens = subject.substring(ACK.length()).split("\\.", -1);
    if (tokens.length == ACK_TOKENS) {
      AbstractConsumer consumer = find(tokens);
      OptionalLong sequence = PublishHeaders.number(tokens[3]);
      if (consumer != null && sequence.isPresent()) {
        acknowledge(consumer, Acknowledgement.read(sequence.getAsLong(), request.payload()), reply);
      }
    }
  }

  private static void acknowledge(
      AbstractConsumer consumer, @Nullable Acknowledgement acknowledgement, Reply reply) {
    if (acknowledgement != null) {
      consumer.acknowledge(acknowledgement, reply);
    }
  }

  private @Nullable AbstractConsumer find(String[] tokens) {
    StreamName stream = StreamName.ofStream(tokens[0]);
    return stream == null ? null : consumers.find(stream, tokens[1]);
  }
}
