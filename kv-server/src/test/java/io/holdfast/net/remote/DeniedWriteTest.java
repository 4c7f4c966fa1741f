package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.SubjectRules;
import io.holdfast.net.access.User;
import io.holdfast.net.internal.wire.TxnRequest;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.extension.ExtensionService;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a denied write keeps its place in the client's chain of writes. */
@Tag("G51")
@Timeout(60)
class DeniedWriteTest {
  private static final Permissions RIGHTS =
      new Permissions(
          new SubjectRules(List.of(">"), List.of("$HOLDFAST.API.TXN.C", "$KV.C.>", "$KV.B.secret")),
          SubjectRules.ALL,
          false);

  @ParameterizedTest
  @CsvSource({"true, C, k", "true, B, secret", "false, C, k", "false, B, secret"})
  void shouldAcceptTheWriteBehindADeniedOneButNotBehindAMissingOne(
      boolean transaction, String bucket, String key) throws Exception {
    var users = AccessRules.ofUsers(List.of(User.withPassword("app", "secret", RIGHTS)));
    var options = ServerOptions.builder().port(0).access(users).build();
    try (var store = MemoryStore.open();
        var server =
            NatsServer.start(
                options, store, new ExtensionService(store, Runnable::run, options.maxPayload()))) {
      var stored = store.createBucket(BucketConfig.of("B"));
      var client =
          Nats.connect(
              Options.builder()
                  .server("nats://app:secret@127.0.0.1:" + server.address().getPort())
                  .errorListener(new ErrorListener() {})
                  .build());
      try {
        client.publish(transaction("B", "first", 1, 0));
        client.publish(transaction ? transaction(bucket, key, 2, 1) : publish(bucket, key, 2, 1));
        client.publish(transaction("B", "behind-denied", 3, 2));
        // Request 4 is missing.
        client.publish(transaction ? transaction(bucket, key, 5, 4) : publish(bucket, key, 5, 4));
        Message last =
            client.request(transaction("B", "behind-missing", 6, 5), Duration.ofSeconds(30));

        String reply = new String(last.getData(), StandardCharsets.UTF_8);
        assertTrue(reply.contains("failed or is missing"), reply);
        assertEquals(
            List.of("behind-denied", "first"), stored.keys().items().stream().sorted().toList());
      } finally {
        client.close();
      }
    }
  }

  private static Message transaction(String bucket, String key, long number, long after) {
    var put = new Transaction(List.of(), List.of(Operation.Put.of(key, Bytes.EMPTY)));
    String body = new TxnRequest(put, new MessageId.Request("c", number, 1), 0).toBody().utf8();
    return NatsMessage.builder()
        .subject("$HOLDFAST.API.TXN." + bucket)
        .data(body.substring(0, body.length() - 1) + ",\"after\":" + after + "}")
        .build();
  }

  private static Message publish(String bucket, String key, long number, long after) {
    return NatsMessage.builder()
        .subject("$KV." + bucket + "." + key)
        .headers(
            new Headers()
                .add("Holdfast-Request", "c/" + number + "/1")
                .add("Holdfast-After", "" + after))
        .build();
  }
}
