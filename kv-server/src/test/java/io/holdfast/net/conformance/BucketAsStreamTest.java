package io.holdfast.net.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.SubjectRules;
import io.holdfast.net.server.internal.RawClient;
import io.holdfast.net.server.internal.ServerFixture;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Durable consumers, sealing, wildcard purges and imports on one server. */
@Timeout(60)
@Tag("extended")
class BucketAsStreamTest {
  private static final String[] PURGE = {"KV-Operation: PURGE", "Nats-Rollup: sub"};
  private final ServerFixture served = ServerFixture.start();
  private WireClient wire;

  @BeforeEach
  void fill() throws IOException {
    wire = WireClient.to(served);
    wire.bucket("B", "");
    for (String key : List.of("h.1", "h.2", "other")) {
      wire.put("$KV.B." + key, "v");
    }
  }

  @AfterEach
  void close() {
    served.close();
  }

  private JsonResponse durable(String more) throws IOException {
    return wire.request(
        "$JS.API.CONSUMER.CREATE.KV_B.D",
        "{'stream_name':'KV_B','config':{'durable_name':'D','ack_policy':'explicit'" + more + "}}");
  }

  private RawClient.Received next() throws IOException {
    wire.subscribe("pulled", "1")
        .raw()
        .send("PUB $JS.API.CONSUMER.MSG.NEXT.KV_B.D pulled 0\r\n\r\n");
    return wire.next();
  }

  @Test
  void shouldRedeliverOnlyUnacknowledgedMessagesAfterARestartAndAnUpdate() throws IOException {
    durable("").success();
    wire.ask(next().replyTo(), "+ACK");
    assertEquals("$KV.B.h.2", next().subject());

    served.restart();
    wire = WireClient.to(served);

    assertEquals("$KV.B.h.2", next().subject());
    assertEquals("500/10012", durable(",'deliver_policy':'new'").errorCodes());
    assertEquals("x", durable(",'description':'x'").text("config.description"));
    assertEquals("$KV.B.h.2", next().subject());
    wire.request("$JS.API.CONSUMER.DELETE.KV_B.D").success();
    assertEquals("404/10014", wire.request("$JS.API.CONSUMER.INFO.KV_B.D").errorCodes());
  }

  @Test
  void shouldDeleteADurableConsumerAfterItsInactivityThreshold() throws Exception {
    durable(",'inactive_threshold':200000000").success();
    Eventually.until(
        Duration.ofSeconds(20),
        "the consumer is gone",
        () -> wire.request("$JS.API.CONSUMER.NAMES.KV_B").number("total") == 0);
  }

  @Test
  void shouldRejectChangesToASealedBucket() throws IOException {
    assertEquals(
        true,
        wire.request("$JS.API.STREAM.UPDATE.KV_B", WireClient.bucketConfig("B", "'sealed':true"))
            .at("config.sealed"));

    assertEquals("400/10109", wire.publish("$KV.B.k", "v").errorCodes());
    assertEquals("400/10109", wire.publish("$KV.B.k", "v", "Holdfast-Import: 3/9/1").errorCodes());
    assertEquals("500/10110", wire.request("$JS.API.STREAM.PURGE.KV_B").errorCodes());
    assertEquals(
        "500/10052",
        wire.request("$JS.API.STREAM.UPDATE.KV_B", WireClient.bucketConfig("B", "")).errorCodes());
    assertThrows(InvalidArgumentException.class, () -> served.store().bucket("B").delete("other"));
  }

  @Test
  void shouldPurgeByWildcard() throws Exception {
    wire.put("$KV.B.h.*", "", PURGE);
    assertEquals(List.of("other"), served.store().bucket("B").keys().items());
  }

  @Test
  void shouldRejectAWildcardPurgeOrImportByARestrictedUser() throws Exception {
    var writer =
        new Permissions(
            new SubjectRules(List.of("$KV.B.>"), List.of("$KV.B.h.2")), SubjectRules.ALL, false);
    served.stop();
    served.startAgain(options -> options.access(AccessRules.ofToken("t", writer)));
    RawClient client =
        served
            .raw()
            .send(
                "CONNECT {\"auth_token\":\"t\",\"headers\":true,\"verbose\":false,\"pedantic\":false}\r\nSUB r 1\r\n");

    for (var write :
        Map.of("h.*", String.join("\r\n", PURGE), "k", "Holdfast-Import: 3/9/1").entrySet()) {
      String block = "NATS/1.0\r\n" + write.getValue() + "\r\n\r\n";
      client.send(
          "HPUB $KV.B."
              + write.getKey()
              + " r "
              + block.length()
              + " "
              + block.length()
              + "\r\n"
              + block
              + "\r\n");
      assertEquals("403/20014", JsonResponse.parse(client.message().payload()).errorCodes());
    }
    assertEquals(3, served.store().bucket("B").status().entries());
  }
}
