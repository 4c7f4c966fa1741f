package io.holdfast.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.testkit.Eventually;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.KeyValueConfiguration;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the server extension with an unmodified NATS client. */
@HoldfastTest
class HoldfastServerTest {
  private static final Duration LONG = Duration.ofSeconds(40);

  private static Connection connect(HoldfastServer server) throws Exception {
    return Nats.connect(
        Options.builder()
            .server(server.url())
            .connectionTimeout(LONG)
            .maxReconnects(-1)
            .reconnectWait(Duration.ofMillis(20))
            .build());
  }

  @Test
  void shouldPreserveStoredDataAcrossAStopAndRestart(HoldfastServer server, KeyValueStore store)
      throws Exception {
    Connection nats = connect(server);
    try {
      nats.keyValueManagement().create(KeyValueConfiguration.builder().name("settings").build());
      nats.keyValue("settings").put("colour", "green");
      String url = server.url();

      server.stop();
      Eventually.until(LONG, "disconnected", () -> nats.getStatus() != Connection.Status.CONNECTED);
      assertThrows(IOException.class, () -> Nats.connect(url));
      assertEquals("green", store.bucket("settings").get("colour").orElseThrow().value().utf8());
      server.start();

      assertEquals(url, server.url());
      Eventually.until(
          LONG, "connected again", () -> nats.getStatus() == Connection.Status.CONNECTED);
      assertEquals("green", nats.keyValue("settings").get("colour").getValueAsString());
    } finally {
      nats.close();
    }
  }
}
