package io.holdfast.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.testkit.Eventually;
import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValue;
import io.nats.client.KeyValueOptions;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.StreamContext;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** A durable consumer that has acknowledged the first of two messages. */
final class StoredConsumers {
  private static final String NAME = "reader";
  private static final Duration ACK_WAIT = Duration.ofMinutes(7);

  private StoredConsumers() {}

  static void write(Servers servers, String name) throws Exception {
    Connection nats = connect(servers);
    try {
      KeyValue bucket = nats.keyValue(name + "-config", KeyValueOptions.builder(patient()).build());
      bucket.put("queue.first", "first");
      ConsumerContext consumer =
          stream(nats, name)
              .createOrUpdateConsumer(
                  ConsumerConfiguration.builder()
                      .durable(NAME)
                      .filterSubject(filter(name))
                      .ackPolicy(AckPolicy.Explicit)
                      .ackWait(ACK_WAIT)
                      .build());
      // The server confirms an acknowledgement once it is in the log.
      consumer.next(Client.TIMEOUT).ackSync(Client.TIMEOUT);
      bucket.put("queue.second", "second");
    } finally {
      nats.close();
    }
  }

  static void assertResumes(Servers servers, String name) throws Exception {
    Connection nats = connect(servers);
    try {
      ConsumerContext consumer =
          Eventually.once(
              Client.TIMEOUT, IOException.class, () -> stream(nats, name).getConsumerContext(NAME));
      ConsumerConfiguration config = consumer.getConsumerInfo().getConsumerConfiguration();
      assertEquals(filter(name), config.getFilterSubject());
      assertEquals(ACK_WAIT, config.getAckWait());
      Message next = consumer.next(Client.TIMEOUT);
      assertEquals("second", new String(next.getData(), StandardCharsets.UTF_8));
      assertEquals(2, next.metaData().consumerSequence());
    } finally {
      nats.close();
    }
  }

  private static String filter(String name) {
    return "$KV." + name + "-config.queue.*";
  }

  private static StreamContext stream(Connection nats, String name) throws Exception {
    return nats.getStreamContext("KV_" + name + "-config", patient());
  }

  private static JetStreamOptions patient() {
    return JetStreamOptions.builder().requestTimeout(Client.TIMEOUT).build();
  }

  private static Connection connect(Servers servers) throws IOException, InterruptedException {
    return Nats.connect(
        Options.builder().server(servers.urls().get(0)).connectionTimeout(Client.TIMEOUT).build());
  }
}
