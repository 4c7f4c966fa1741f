package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.engine.log.DirectLog;
import io.holdfast.kv.internal.engine.state.StateMachine;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.LogBackedStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.extension.ExtensionService;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An older copy of the data is put back while clients run. */
@Timeout(60)
class RestoredStoreTest {
  private final ThreadScheduler threads = ThreadScheduler.create("restored");
  private final StateMachine state = new StateMachine();
  private LocalStore served = open(state);

  @AfterEach
  void close() {
    served.close();
    threads.close();
  }

  private LocalStore open(StateMachine of) {
    return new LogBackedStore("in memory", DirectLog.open(of, threads), of, threads);
  }

  private NatsServer serve(int port, boolean plain) {
    var options = ServerOptions.builder().port(port).build();
    return plain
        ? NatsServer.start(options, served)
        : NatsServer.start(
            options, served, new ExtensionService(served, threads, options.maxPayload()));
  }

  /** A plain server is one without our extension. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("G22")
  void shouldResyncAWatchAfterTheServerIsRestoredFromABackup(boolean plain) throws Exception {
    var bucket = served.createBucket(BucketConfig.of("B"));
    bucket.put("kept", "old");
    var backup = new ByteArrayOutputStream();
    state.capture().writeTo(backup);
    bucket.put("kept", "new");
    bucket.put("lost", "1");
    NatsServer server = serve(0, plain);
    int port = server.address().getPort();
    var heard = new RecordedWatch();
    var options = RemoteFixture.optionsFor("nats://127.0.0.1:" + port).build();
    try (var store = RemoteStore.connect(options);
        var watch = store.bucket("B").watch(WatchOptions.all(), heard)) {
      assertEquals(List.of("PUT kept@2=new", "PUT lost@3=1", "synced 3"), heard.next(3));

      server.close();
      served.close();
      served = open(restored(backup));
      server = serve(port, plain);

      assertEquals(List.of("resync", "PUT kept@1=old", "synced 1"), heard.next(3));
      served.bucket("B").put("k", "2");
      assertEquals("PUT k@2=2", heard.next());
      assertEquals(List.of(), heard.rest());
      assertTrue(watch.revision() >= 1);
    } finally {
      server.close();
    }
  }

  /** The restored bucket has as many entries as the listed one, and none that is newer. */
  @Test
  void shouldRecomputeTheDigestAfterAPlainNatsServerIsRestored() throws Exception {
    var bucket = served.createBucket(BucketConfig.of("B"));
    for (int i = 0; i < 20; i++) {
      bucket.put("k" + i, "old");
    }
    long restoredHash = Waiting.on(bucket.digestAsync(">")).hash();
    var backup = new ByteArrayOutputStream();
    state.capture().writeTo(backup);
    bucket.put("k0", "lost");
    NatsServer server = serve(0, true);
    int port = server.address().getPort();
    var options = RemoteFixture.optionsFor("nats://127.0.0.1:" + port).build();
    try (var store = RemoteStore.connect(options)) {
      var remote = store.bucket("B");
      assertNotEquals(restoredHash, Waiting.on(remote.digestAsync(">")).hash());

      server.close();
      served.close();
      served = open(restored(backup));
      server = serve(port, true);

      assertEquals(restoredHash, Waiting.on(remote.digestAsync(">")).hash());
    } finally {
      server.close();
    }
  }

  private static StateMachine restored(ByteArrayOutputStream backup) throws IOException {
    var older = new StateMachine();
    older.restore(new ByteArrayInputStream(backup.toByteArray()));
    return older;
  }
}
