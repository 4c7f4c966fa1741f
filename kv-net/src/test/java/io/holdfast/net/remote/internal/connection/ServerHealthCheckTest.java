package io.holdfast.net.remote.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.remote.PartitionedNode;
import io.holdfast.net.remote.Proxy;
import io.holdfast.net.remote.Proxy.Answers;
import io.holdfast.net.remote.RemoteFixture;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.nats.client.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two ways to one server, of which the one that is used falls silent. */
@Timeout(60)
@Tag("extended")
class ServerHealthCheckTest {
  /**
   * By default a lease lives for 10 s, is given up 1 s before, and is renewed each third of it with
   * jitter: so much is left when a renewal comes to a server that has just begun to hang.
   */
  private static final Duration LEFT_FOR_A_RENEWAL = Duration.ofMillis(10_000 - 1_000 - 3_667);

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final RemoteFixture served = new RemoteFixture();
  private final Proxy one = new Proxy(served.port());
  private final Proxy other = new Proxy(served.port());

  @AfterEach
  void close() {
    one.close();
    other.close();
    served.close();
  }

  private Proxy used() {
    return one.connections() > 0 ? one : other;
  }

  @Test
  void shouldWriteTheOtherWayWhileALeaseIsSafe() throws InterruptedException {
    var options = RemoteOptions.to(one.url(), other.url()).requestTimeout(TIMEOUT).build();
    try (KeyValueStore store = RemoteStore.connect(options)) {
      Bucket bucket = store.createBucket(BucketConfig.of("B"));
      used().answers(Answers.LOSE);

      long begun = System.nanoTime();
      bucket.put("k", "v");

      var took = Duration.ofNanos(System.nanoTime() - begun);
      assertTrue(took.compareTo(LEFT_FOR_A_RENEWAL) < 0, () -> "it took " + took);
    }
  }

  /** It answers pings, and holds what it is asked for until there is a leader. */
  @Test
  void shouldLeaveANodeThatIsCutOffFromTheOthers() throws InterruptedException {
    try (var first = new PartitionedNode(served.local());
        var second = new PartitionedNode(served.local())) {
      var options = RemoteOptions.to(first.url(), second.url()).requestTimeout(TIMEOUT).build();
      try (KeyValueStore store = RemoteStore.connect(options)) {
        Bucket bucket = store.createBucket(BucketConfig.of("B"));
        int before = first.writes();
        bucket.put("k", "before");
        (first.writes() > before ? first : second).cutOff();

        long begun = System.nanoTime();
        bucket.put("k", "v");

        var took = Duration.ofNanos(System.nanoTime() - begun);
        assertTrue(took.compareTo(LEFT_FOR_A_RENEWAL) < 0, () -> "it took " + took);
      }
    }
  }

  @Test
  void shouldStayWithAServerThatIsOnlySlow() throws InterruptedException {
    assertStays(Answers.ONLY_PONGS, one.url(), other.url());
  }

  @Test
  void shouldStayWithTheOnlyServer() throws InterruptedException {
    assertStays(Answers.LOSE, one.url());
  }

  @Test
  void shouldCheckLaterWhenThereIsNoThreadForItNow() {
    var asked = new AtomicInteger();
    ExecutorService threads =
        JnatsExecutor.cached(
            task -> {
              asked.incrementAndGet();
              throw new OutOfMemoryError("unable to create native thread");
            });
    var check = new ServerHealthCheck(withTwoServers(), threads);

    check.begin();
    check.begin();

    assertEquals(2, asked.get());
  }

  private static Connection withTwoServers() {
    return (Connection)
        java.lang.reflect.Proxy.newProxyInstance(
            ServerHealthCheckTest.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> {
              assertEquals("getServers", method.getName(), "nothing else can be asked");
              return List.of("nats://one", "nats://other");
            });
  }

  private void assertStays(Answers answers, String... urls) throws InterruptedException {
    // Longer than the check takes, shorter than the library waits for answers to its own pings.
    var options =
        RemoteOptions.to(urls)
            .attemptTimeout(Duration.ofMillis(500))
            .requestTimeout(Duration.ofSeconds(3))
            .build();
    try (KeyValueStore store = RemoteStore.connect(options)) {
      Bucket bucket = store.createBucket(BucketConfig.of("B"));
      used().answers(answers);

      assertThrows(UnavailableException.class, () -> bucket.get("k"));

      assertEquals(1, one.connections() + other.connections());
    }
  }
}
