package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.ListingDigest;
import io.holdfast.kv.Waiting;
import io.holdfast.net.remote.internal.ConnectedStore;
import io.holdfast.net.remote.internal.connection.ReconnectingTransport;
import io.holdfast.simulation.support.NatsServerProcess;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PurgeOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("extended")
class NatsServerDigestTest {
  private static final String[] FILTERS = {"a.*", "b.*"};

  private final AtomicInteger listings = new AtomicInteger();
  private NatsServerProcess server;
  private KeyValueStore store;
  private Bucket bucket;

  @BeforeEach
  void connect(@TempDir Path directory) throws Exception {
    server = NatsServerProcess.startOrSkip(directory);
    var options = RemoteFixture.optionsFor(server.url()).build();
    var counting =
        new ForwardingTransport(ReconnectingTransport.connect(RemoteOptions.settingsOf(options))) {
          @Override
          public Subscription subscribe(String to, Consumer<Incoming> receiver) {
            listings.incrementAndGet();
            return super.subscribe(to, receiver);
          }
        };
    store = ConnectedStore.over(counting, options);
  }

  @AfterEach
  void close() {
    if (server != null) {
      store.close();
      server.close();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void shouldReuseTheDigestWhenOnlyUnrelatedKeysChange(int history) throws Exception {
    create(history);
    long before = digest().hash();
    int listed = listings.get();
    assertNotEquals(0, listed);

    long revision = bucket.put("other", "1");

    assertEquals(new ListingDigest(before, revision), digest());
    assertEquals(listed, listings.get());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void shouldChangeTheDigestAfterEveryKindOfWriteOrRemoval(int history) throws Exception {
    create(history);

    assertNoticed(() -> bucket.put("a.0", "changed"));
    assertNoticed(() -> bucket.put("a.0", "the newest key again"));
    assertNoticed(() -> bucket.delete("b.1"));
    assertNoticed(() -> bucket.put("b.1", "instead of the marker"));
    assertNoticed(() -> removeWithoutMarker("a.2"));
    assertNoticed(() -> {
      removeWithoutMarker("a.3");
      bucket.put("a.new", "the same number of keys");
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void shouldNoticeARecreatedBucketWithTheSameRevisions(int history) throws Exception {
    create(history);

    assertNoticed(() -> {
      store.deleteBucket("B");
      create(history);
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void shouldReuseADigestWhoseNewestMessageIsAMarker(int history) throws Exception {
    create(history);
    assertNoticed(() -> bucket.delete("a.0"));
    int listed = listings.get();

    digest();

    assertEquals(listed, listings.get());
  }

  private void create(int history) throws InterruptedException {
    bucket = store.createBucket(BucketConfig.builder("B").history(history).build());
    for (int i = 0; i < 20; i++) {
      bucket.put("a." + i, "value");
      bucket.put("b." + i, "value");
    }
  }

  private interface Change {
    void apply() throws Exception;
  }

  private void assertNoticed(Change change) throws Exception {
    long before = digest().hash();

    change.apply();

    long after = digest().hash();
    assertNotEquals(before, after);
    assertEquals(ListingDigest.of(bucket.entries(FILTERS)).hash(), after);
  }

  private ListingDigest digest() throws InterruptedException {
    return Waiting.on(bucket.digestAsync(FILTERS));
  }

  private void removeWithoutMarker(String key) throws Exception {
    Connection nats =
        Nats.connect(
            Options.builder()
                .server(server.url())
                .connectionTimeout(Duration.ofSeconds(20))
                .build());
    try {
      nats.jetStreamManagement().purgeStream("KV_B", PurgeOptions.subject("$KV.B." + key));
    } finally {
      nats.close();
    }
  }
}
