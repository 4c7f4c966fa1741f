package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.remote.internal.ConnectedStore;
import io.holdfast.net.remote.internal.connection.ReconnectingTransport;
import io.holdfast.net.remote.internal.connection.Transport;
import io.holdfast.simulation.support.NatsServerProcess;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients of {@code nats-server}, if it is installed, while their permissions change. */
@Timeout(60)
@Tag("extended")
class NatsServerPermissionsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path folder = Path.of("");

  @Test
  void shouldReceiveRepliesAgainAfterPermissionsAreCorrected() throws Exception {
    try (var server = NatsServerProcess.startByFileOrSkip(permit(">"))) {
      var options = RemoteFixture.optionsFor(server.url()).user("app", "s3cret").build();
      Transport link = ReconnectingTransport.connect(RemoteOptions.settingsOf(options));
      var refusals = new Refusals(2, link);
      link.addListener(refusals);
      try (var store = ConnectedStore.over(link, options)) {
        Bucket bucket = store.createBucket(BucketConfig.of("B"));
        bucket.put("k", "v");

        permit("other");
        server.reload();
        refusals.await();
        permit(">");
        server.reload();

        var entry = Eventually.once(TIMEOUT, UnavailableException.class, () -> bucket.get("k"));
        assertEquals("v", entry.orElseThrow().value().utf8());
      }
    }
  }

  /** Waits for the server to report that it has removed or denied a subscription. */
  private static final class Refusals implements Transport.Listener {
    private final CountDownLatch missing;

    private final Transport link;

    Refusals(int wanted, Transport link) {
      this.link = link;
      missing = new CountDownLatch(wanted);
    }

    /** A new connection subscribes to its replies with its first request. */
    @Override
    public void linksChanged() {}

    @Override
    public void reconnected() {
      var _ = link.request(new Transport.Outgoing("$JS.API.INFO", Bytes.EMPTY));
    }

    @Override
    public void serverError(String text) {
      missing.countDown();
    }

    void await() throws InterruptedException {
      assertTrue(missing.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "it did not ask again");
    }
  }

  /** The server's configuration, by which its one user may subscribe to {@code subjects}. */
  private Path permit(String subjects) throws IOException {
    return Files.writeString(
        folder.resolve("nats.conf"),
        """
        jetstream { store_dir: "%s" }
        authorization {
          users = [{user: app, password: s3cret, permissions: {publish: ">", subscribe: "%s"}}]
        }
        """
            .formatted(folder.resolve("data"), subjects));
  }

  @Test
  void shouldEditAMirrorInADomainWithOnlyJetStreamPermissions() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("nats.conf"),
"""
jetstream { store_dir: "%s", domain: hub }
authorization { users = [{user: app, password: p, permissions: {publish: ["$JS.>", "$KV.>"]}}] }
"""
                .formatted(folder.resolve("data")));
    try (var server = NatsServerProcess.startByFileOrSkip(file)) {
      var options =
          RemoteFixture.optionsFor(server.url()).user("app", "p").jetStreamDomain("hub").build();
      Transport link = ReconnectingTransport.connect(RemoteOptions.settingsOf(options));
      link.route(true).subscribe("$HOLDFAST.>", unanswered -> {});
      try (var store = ConnectedStore.over(link, options)) {
        store.createBucket(BucketConfig.of("B")).put("k", "v");
        assertEquals(List.of("k"), store.bucket("B").keys().items());
        request(
            link,
            "CREATE.KV_M",
            "{\"name\":\"KV_M\",\"mirror\":{\"name\":\"KV_B\"},\"max_msgs\":77}");

        store.updateBucket(store.bucket("M").status().config().toBuilder().history(3).build());

        JsonFields config = request(link, "INFO.KV_M", "").object("config");
        assertEquals("KV_B", config.object("mirror").text("name"));
        assertEquals(77, config.number("max_msgs"));
        assertEquals(3, config.number("max_msgs_per_subject"));
        assertEquals(2, store.buckets().size());
      }
    }
  }

  @Test
  void shouldUpdateABucketWithoutPermissionToReadItsInfo() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("nats.conf"),
            """
            jetstream { store_dir: "%s" }
            authorization { users = [
              {user: admin, password: p}
              {user: app, password: p, permissions: {publish: {deny: "$JS.API.STREAM.INFO.>"}}}
            ] }
            """
                .formatted(folder.resolve("data")));
    try (var server = NatsServerProcess.startByFileOrSkip(file);
        var admin =
            RemoteStore.connect(RemoteFixture.optionsFor(server.url()).user("admin", "p").build());
        var app =
            RemoteStore.connect(RemoteFixture.optionsFor(server.url()).user("app", "p").build())) {
      Bucket bucket = admin.createBucket(BucketConfig.of("B"));
      app.updateBucket(BucketConfig.builder("B").history(3).build());
      assertEquals(3, bucket.status().config().history());
    }
  }

  private static JsonFields request(Transport link, String verb, String body) {
    var request = new Transport.Outgoing("$JS.API.STREAM." + verb, Bytes.utf8(body));
    return JsonFields.parse(Eventually.within(TIMEOUT, link.request(request)).payload());
  }
}
