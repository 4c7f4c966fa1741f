package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketSource;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.AuthorHeader;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.MessageHeader;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.User;
import io.holdfast.net.remote.internal.BucketCopy;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.extension.ExtensionService;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import io.nats.client.Connection;
import io.nats.client.Nats;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which writes to a server with users get an author. */
@Timeout(60)
@Tag("extended")
class RemoteAuthorsTest {
  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final Bytes VALUE = Bytes.utf8("1");

  private final LocalStore local = MemoryStore.open();
  private volatile boolean upgraded = true;
  private NatsServer server;
  private KeyValueStore ann;
  private Bucket bucket;

  @BeforeEach
  void start() throws InterruptedException {
    var node =
        (LocalStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LocalStore.class},
                (_, method, arguments) ->
                    method.getName().equals("supportsFormat")
                        ? upgraded
                        : method.invoke(local, arguments));
    var users =
        AccessRules.ofUsers(
            List.of(
                User.withPassword("ann", "pw", Permissions.ALL),
                User.withPassword("bob", "pw", Permissions.ALL)));
    var options = ServerOptions.builder().port(0).access(users).build();
    server =
        NatsServer.start(
            options, local, new ExtensionService(node, Runnable::run, options.maxPayload()));
    ann = connect("ann");
    bucket = ann.createBucket(BucketConfig.builder("b").history(10).build());
  }

  @AfterEach
  void close() {
    ann.close();
    server.close();
    local.close();
  }

  @Test
  void shouldRecordTheUserOfEachWriteOnceAllNodesAreUpgraded() throws InterruptedException {
    upgraded = false;
    bucket.put("k", VALUE);
    upgraded = true;
    bucket.put("k", VALUE);
    bucket.put("k", Bytes.wrap(new byte[200_000]));
    bucket.delete("k");

    assertEquals(List.of("", "ann", "ann", "ann"), authors(bucket, "k"));
  }

  @Test
  void shouldReplaceTheAuthorInHeadersThatAreWrittenBack() throws InterruptedException {
    bucket.put("k", VALUE, WriteOptions.DEFAULT.headers(Headers.of("Mine", "1")));
    Entry read = bucket.get("k").orElseThrow();
    assertEquals(local.bucket("b").get("k").orElseThrow(), read);

    var sameHeaders = WriteOptions.DEFAULT.headers(read.headers());
    try (KeyValueStore bob = connect("bob")) {
      bob.bucket("b").put("k", VALUE, sameHeaders);
    }
    local.bucket("b").put("k", VALUE, sameHeaders);

    assertEquals(List.of("ann", "bob", ""), authors(bucket, "k"));
    assertEquals(Headers.of("Mine", "1"), bucket.get("k").orElseThrow().headers());
  }

  @Test
  void shouldRecordTheUserOfAPlainNatsClientWhateverItSends() throws Exception {
    Connection bob = Nats.connect(url("bob"));
    try {
      var claim = new io.nats.client.impl.Headers();
      claim.add(AuthorHeader.NAME, "ann").add("holdfast-author", "ann");
      bob.keyValue("b").put("k", "1");
      bob.keyValue("b").delete("k");
      bob.request("$KV.b.k", claim, VALUE.toArray(), WAIT);

      assertEquals("1", bob.keyValue("b").get("k").getValueAsString());
    } finally {
      bob.close();
    }

    assertEquals(List.of("bob", "bob", "bob"), authors(bucket, "k"));
    assertEquals(Headers.of(AuthorHeader.NAME, "bob"), bucket.get("k").orElseThrow().headers());
  }

  @Test
  void shouldAddNothingToLocks() throws InterruptedException {
    var ofClient = BucketConfig.builder("app-locks").description(LockLayout.DESCRIPTION);
    Bucket marked = ann.createBucket(ofClient.build());
    Bucket unmarked = ann.createBucket(BucketConfig.of("by-hand"));
    var ofLock = WriteOptions.DEFAULT.headers(Headers.of(LockLayout.OWNER, "app"));

    marked.put("k", VALUE);
    unmarked.put("lock.a", VALUE, ofLock);
    unmarked.put("lock.timeout", VALUE);
    unmarked.put("k", VALUE, ofLock);
    bucket.put("lock.a", VALUE, ofLock);

    assertEquals(List.of(""), authors(marked, "k"));
    assertEquals(List.of(""), authors(unmarked, "lock.a"));
    assertEquals(List.of("ann"), authors(unmarked, "lock.timeout"));
    assertEquals(List.of("ann"), authors(unmarked, "k"));
    assertEquals(List.of("ann"), authors(bucket, "lock.a"));
  }

  @Test
  void shouldNameTheAuthorAndTheCopierInACopy() throws InterruptedException {
    Bucket source = ann.createBucket(BucketConfig.builder("s").history(5).maxValueBytes(1).build());
    local.bucket("s").put("k", VALUE);
    source.put("k", VALUE);

    try (KeyValueStore bob = connect("bob")) {
      new BucketCopy(ann, bob).run(source, "copy", _ -> {});
    }

    assertEquals(List.of("copied by bob", "ann, copied by bob"), authors(ann.bucket("copy"), "k"));
  }

  @Test
  void shouldKeepTheAuthorInABucketThatFollowsAnother() throws Exception {
    var all = new BucketSource.Mapping("$KV.b.>", "$KV.follower.>");
    var source = new BucketSource("b", List.of(all), 0, 0);
    Bucket follower =
        local.createBucket(BucketConfig.builder("follower").sources(List.of(source)).build());

    bucket.put("k", VALUE);

    Eventually.until(WAIT, "the copy", () -> follower.get("k").isPresent());
    assertEquals(Optional.of("ann"), follower.get("k").orElseThrow().author());
  }

  @Test
  void shouldAuditChangesOfSettingsWithTheirMessagesButWithoutValues() throws Exception {
    Bucket data = ann.createBucket(BucketConfig.of("data"));
    Bucket busy = ann.createBucket(BucketConfig.builder("busy").history(2).build());
    var secret = Bytes.utf8("hunter2");
    try (var log = new LogText()) {
      data.put("quiet", secret);
      data.commit(
          new Transaction(
              List.of(), List.of(explained("a", MessageHeader.REORDERED), explained("b", "x\ny"))));
      for (int i = 0; i < 250; i++) {
        busy.put("k", secret);
      }

      assertEquals(1, log.lines("in bucket data"), log::all);
      assertEquals(1, log.lines("changed b in bucket data at revision 3: x?y"), log::all);
      long ofBusy = log.lines("changed k in bucket busy");
      assertTrue(ofBusy >= 100 && ofBusy <= 200, "lines in at most two hours: " + ofBusy);
      assertEquals(1 + ofBusy, log.lines("user 'ann' at "));
      assertEquals(0, log.lines("hunter2"));
    }
  }

  private static Operation explained(String key, String message) {
    return WriteOptions.DEFAULT.headers(MessageHeader.add(Headers.NONE, message)).put(key, VALUE);
  }

  private static List<String> authors(Bucket of, String key) throws InterruptedException {
    return of.history(key).items().stream().map(entry -> entry.author().orElse("")).toList();
  }

  private KeyValueStore connect(String user) throws InterruptedException {
    return RemoteStore.connect(RemoteOptions.to(url(user)).build());
  }

  private String url(String user) {
    return "nats://" + user + ":pw@127.0.0.1:" + server.address().getPort();
  }
}
