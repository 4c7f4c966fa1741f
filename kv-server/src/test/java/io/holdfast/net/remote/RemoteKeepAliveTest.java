package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.LeaseKeeper.Renewal;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.extension.ExtensionService;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RemoteKeepAliveTest {
  private static final Duration TTL = Duration.ofMinutes(1);

  private final LocalStore local = MemoryStore.open();
  private final List<Command> submitted = new CopyOnWriteArrayList<>();
  private volatile boolean upgraded = true;
  private NatsServer server;
  private KeyValueStore client;
  private Bucket bucket;
  private LeaseRef lease;

  @BeforeEach
  void start() throws InterruptedException {
    var node =
        (LocalStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LocalStore.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("submit")) {
                    submitted.add((Command) arguments[0]);
                  }
                  return method.getName().equals("supportsFormat")
                      ? upgraded
                      : method.invoke(local, arguments);
                });
    var options = ServerOptions.builder().port(0).build();
    server =
        NatsServer.start(
            options, local, new ExtensionService(node, Runnable::run, options.maxPayload()));
    client =
        RemoteStore.connect(
            RemoteOptions.to("nats://127.0.0.1:" + server.address().getPort()).build());
    bucket = client.createBucket(BucketConfig.of("b"));
    lease =
        new LeaseRef(
            "lease.a", bucket.create("lease.a", Bytes.EMPTY, WriteOptions.DEFAULT.ttl(TTL)));
    submitted.clear();
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
    local.close();
  }

  private LeaseKeeper.Result keepAlive(Renewal... renewals) throws InterruptedException {
    return Waiting.on(((LeaseKeeper) bucket).keepAlive(List.of(renewals), false));
  }

  private static Renewal renewal(LeaseRef lease, long renewedNanos) {
    return new Renewal(lease, Ttl.of(TTL), renewedNanos);
  }

  @Test
  void shouldRenewWithADeadlineAndReportEachLease() throws InterruptedException {
    var result =
        keepAlive(
            renewal(lease, Long.MAX_VALUE), renewal(lease, 0), renewal(new LeaseRef("gone", 1), 0));

    assertEquals(List.of(0), result.behind());
    assertEquals(List.of(2), result.refused());
    assertEquals(List.of(), keepAlive(renewal(lease, result.leaseNanos())).behind());
    assertNotEquals(LeaseTime.NEVER, ((Command.KeepAlive) submitted.get(0)).notAfter());
  }

  @Test
  void shouldShowTheRenewalInReadsButNotInDigests() throws InterruptedException {
    Entry before = bucket.get(lease.key()).orElseThrow();
    var digest = Waiting.on(bucket.digestAsync(">"));

    keepAlive(renewal(lease, 0));

    Entry after = bucket.entries(">").items().get(0);
    assertEquals(before, after);
    assertTrue(after.renewedEpochNanos() > before.renewedEpochNanos());
    assertEquals(digest, Waiting.on(bucket.digestAsync(">")));
  }

  @Test
  void shouldLearnThatAServerIsStandalone() throws InterruptedException {
    assertTrue(((LeaseKeeper) bucket).mayFailOver());

    keepAlive(renewal(lease, 0));

    assertFalse(((LeaseKeeper) bucket).mayFailOver());
  }

  @Test
  void shouldLogNothingUntilAllNodesAreUpgraded() {
    upgraded = false;

    assertThrows(InvalidArgumentException.class, () -> keepAlive(renewal(lease, 0)));

    assertEquals(List.of(), submitted);
  }

  @Test
  void shouldReportADeletedBucket() throws InterruptedException {
    local.deleteBucket("b");

    assertThrows(NotFoundException.class, () -> keepAlive(renewal(lease, 0)));
  }
}
