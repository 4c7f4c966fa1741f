package io.holdfast.cli.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.election.Elections;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.net.server.internal.http.HttpEndpoint;
import io.holdfast.simulation.support.ForwardingScheduler;
import io.holdfast.testkit.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("extended")
class AgentTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private final ThreadScheduler scheduler = ThreadScheduler.create("agent-test");
  private final KeyValueStore store = InMemoryStore.open(scheduler);
  private final Locks locks = Locks.on(store, LocksOptions.on(scheduler));
  private final SteppedTime agentTime = new SteppedTime();
  private final Agent agent =
      new Agent(
          store,
          LocksOptions.on(agentTime).owner("agent").leaseTtl(Duration.ofSeconds(3)),
          any -> true);
  private final int port =
      URI.create(agent.listen(HttpEndpoint.listenAddress(InetAddress.getLoopbackAddress(), 0)))
          .getPort();
  private final List<Call> calls = new ArrayList<>();

  /** Real time with a wall clock that can be stepped. */
  private final class SteppedTime extends ForwardingScheduler {
    volatile Duration ahead = Duration.ZERO;

    SteppedTime() {
      super(scheduler);
    }

    @Override
    public Instant wallTime() {
      return super.wallTime().plus(ahead);
    }
  }

  private final class Call {
    final long startNanos = System.nanoTime();
    final Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    final BufferedReader in =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));

    Call(String request, String headers) throws IOException {
      calls.add(this);
      socket.setSoTimeout((int) LONG.toMillis());
      socket
          .getOutputStream()
          .write((request + " HTTP/1.1\r\n" + headers + "\r\n\r\n").getBytes(UTF_8));
    }

    int status() throws IOException {
      int status = Integer.parseInt(in.readLine().split(" ", 3)[1]);
      String header;
      do {
        header = in.readLine();
      } while (!header.isEmpty());
      return status;
    }

    /** Returns the next line of the body, without the framing of chunks, or null at its end. */
    String line() throws IOException {
      String line = in.readLine();
      return line == null || line.startsWith("{") ? line : line();
    }

    Map<String, Object> next() throws IOException {
      return JSON.std.mapFrom(line());
    }

    Map<String, Object> granted() throws IOException {
      assertEquals(200, status());
      return next();
    }

    Map<String, Object> lost() throws IOException {
      var event = next();
      while ("heartbeat".equals(event.get("event"))) {
        event = next();
      }
      assertEquals("lost", event.get("event"));
      assertEquals(0, event.get("deadline_ms"));
      return event;
    }
  }

  private Call call(String request) throws IOException {
    return new Call(request, "Host: localhost:" + port);
  }

  private void awaitWaiters(int count) throws Exception {
    Eventually.until(LONG, count + " waiters", () -> locks.status("a").waiters().size() == count);
  }

  @AfterEach
  void stop() throws IOException {
    for (Call call : calls) {
      call.socket.close();
    }
    agent.close();
    locks.close();
    store.close();
    scheduler.close();
  }

  @Test
  void shouldHoldALockWhileTheRequestIsOpen() throws Exception {
    Call holder = call("POST /v1/locks/orders/a+b%20%C3%A9");
    var granted = holder.granted();
    var stored = locks.holder("orders/a+b é").orElseThrow();
    assertEquals("granted", granted.get("event"));
    assertEquals(stored.token().toString(), granted.get("token"));

    var heartbeat = holder.next();
    while ((int) heartbeat.get("deadline_ms") < (int) granted.get("deadline_ms") + 500) {
      heartbeat = holder.next();
      assertEquals("heartbeat", heartbeat.get("event"));
    }
    assertEquals(409, call("POST /v1/locks/orders%2Fa+b%20%C3%A9?wait=0").status());

    holder.socket.close();
    assertTrue(locks.mutex("orders/a+b é").acquire(LONG).token().isAfter(stored.token()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT1S", "PT1H"})
  void shouldNotShortenALocksDeadlineWhenTheWallClockJumps(Duration step) throws Exception {
    Call holder = call("POST /v1/locks/a");
    int deadline = (int) holder.granted().get("deadline_ms");

    agentTime.ahead = step;

    for (int i = 0; i < 3; i++) {
      var event = holder.next();
      assertEquals("heartbeat", event.get("event"));
      assertTrue((int) event.get("deadline_ms") >= deadline, event + " after " + deadline);
      deadline = (int) event.get("deadline_ms");
    }
  }

  @Test
  void shouldRequireStoreConfirmationToRenewALockAfterASystemSuspend() throws Exception {
    call("POST /v1/acquire/locks/a?id=x&ttl=1m").granted();
    agentTime.ahead = Duration.ofHours(1);
    assertTrue((int) call("POST /v1/renew/x").granted().get("safe_ms") > 0);

    store.close();
    agentTime.ahead = Duration.ofHours(2);

    assertEquals(410, call("POST /v1/renew/x").status());
  }

  @Test
  void shouldNotGrantALockToACallerThatDisconnectsImmediately() throws Exception {
    var held = locks.mutex("a").acquire(LONG);
    Call left = call("POST /v1/acquire/locks/a?ttl=1h");
    left.socket.shutdownOutput();
    assertEquals(400, left.status());
    held.close();

    locks.mutex("a").acquire(LONG);
  }

  @Test
  void shouldLeaveTheQueueWhenTheCallerDisconnects() throws Exception {
    var held = locks.mutex("a").acquire(LONG);
    Call first = call("POST /v1/locks/a");
    awaitWaiters(1);
    Call second = call("POST /v1/locks/a?wait=999999d");
    awaitWaiters(2);
    assertEquals(409, call("POST /v1/locks/a?wait=500ms").status());

    first.socket.close();
    awaitWaiters(1);
    held.close();

    assertEquals("granted", second.granted().get("event"));
  }

  @Test
  void shouldNotLeakALockToCallersThatDisconnectAtOnce() throws Exception {
    for (int i = 0; i < 200; i++) {
      call("POST /v1/locks/a").socket.close();
    }

    assertEquals("granted", call("POST /v1/locks/a").granted().get("event"));
  }

  @Test
  void shouldReportAnEviction() throws Exception {
    Call holder = call("POST /v1/locks/a");
    holder.granted();

    locks.evict("a", locks.holder("a").orElseThrow());

    assertTrue(holder.lost().get("reason").toString().contains("evicted"));
    assertNull(holder.line());
  }

  @Test
  void shouldShareSemaphoresAndElectionsWithJavaClients() throws Exception {
    locks.semaphore("s", 2).acquire(LONG);
    call("POST /v1/semaphores/s?permits=2").granted();
    assertEquals(409, call("POST /v1/semaphores/s?permits=2&wait=0").status());
    assertEquals(400, call("POST /v1/semaphores/s?permits=3").status());

    assertEquals(Map.of("name", "e", "held", false), call("GET /v1/elections/e").granted());
    Object epoch = call("POST /v1/elections/e?value=host-1:80").granted().get("token");
    try (var elections = Elections.on(store)) {
      assertEquals(epoch, elections.election("e").leader().orElseThrow().epoch().toString());
    }
    assertEquals(
        Map.of("name", "e", "held", true, "token", epoch, "owner", "agent", "value", "host-1:80"),
        call("GET /v1/elections/e").granted());
  }

  @Test
  void shouldHoldAGrantedLockUntilItsDeadlineDuringShutdown() throws Exception {
    Call holder = call("POST /v1/locks/a");
    int deadlineMillis = (int) holder.granted().get("deadline_ms");
    Call waiter = call("POST /v1/locks/a");
    awaitWaiters(1);

    var closed = CompletableFuture.runAsync(agent::close, scheduler);
    assertEquals(503, waiter.status());
    assertEquals(Agent.STOPPING, holder.lost().get("reason"));
    locks.mutex("a").acquire(LONG);

    assertTrue(
        Duration.ofNanos(System.nanoTime() - holder.startNanos).toMillis() >= deadlineMillis);
    closed.get();
  }

  @Test
  void shouldLimitWaitingRequestsButStillServeHolders() throws Exception {
    Call holder = call("POST /v1/acquire/locks/c?id=x&ttl=1m");
    holder.granted();
    holder.socket.close();
    for (int i = 0; i < Agent.MAX_CONNECTIONS; i++) {
      call("POST /v1/locks/a");
    }
    awaitWaiters(Agent.MAX_CONNECTIONS - 1);

    assertEquals(503, call("POST /v1/locks/b").status());
    assertEquals(200, call("POST /v1/renew/x").status());
    assertEquals(200, call("POST /v1/release/x").status());
  }

  @Test
  void shouldSendEachLineOfAStreamAsAChunk() throws Exception {
    Call holder = call("POST /v1/locks/a");
    assertEquals(200, holder.status());

    int size = Integer.parseInt(holder.in.readLine(), 16);

    assertEquals(size, holder.in.readLine().length() + 1);
  }

  @Test
  void shouldAcceptAnEmptyChunkedBodyAndAnAbsoluteUrl() throws Exception {
    new Call("POST /v1/locks/a", "Host: localhost\r\nTransfer-Encoding: chunked\r\n\r\n0")
        .granted();
    new Call("POST http://127.0.0.1:" + port + "/v1/locks/b", "Host: localhost").granted();

    assertEquals(List.of("a", "b"), locks.names());
  }

  @Test
  void shouldSendAnErrorResponseToACallerThatHalfClosesItsSocket() throws Exception {
    locks.mutex("a").acquire(LONG);
    for (String request : List.of("POST /v1/locks/a", "POST /v1/acquire/locks/a")) {
      Call waiter = call(request);
      awaitWaiters(1);
      waiter.socket.shutdownOutput();

      assertEquals(400, waiter.status());
      awaitWaiters(0);
    }
    Call renewal = call("POST /v1/renew/x");
    renewal.socket.shutdownOutput();
    assertEquals(410, renewal.status());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          403 | browsers     | POST /v1/locks/a                | Host: localhost~Origin: null
          403 | browsers     | GET /v1/locks/a                 | Host: localhost~Sec-Fetch-Site: cross-site
          403 | Host         | POST /v1/locks/a                | Host: 127.0.0.1.example.com
          403 | Host         | POST /v1/locks/a                | Accept: */*
          413 | bodies       | POST /v1/locks/a                | Host: localhost~Content-Length: 5
          405 | GET, POST    | OPTIONS /v1/locks/a             | Host: localhost
          405 | only GET     | OPTIONS /v1/health              | Host: localhost
          400 | receipt      | POST /v1/release/a?receipt=abcd | Host: localhost
          405 | only POST    | GET /v1/semaphores/a            | Host: localhost
          404 | /v1/locks    | POST /v1/lock/a                 | Host: [::1]:4280
          400 | empty        | POST /v1/locks/                 | Host: localhost
          400 | encoding     | POST /v1/locks/a%zz             | Host: localhost
          400 | UTF-8        | POST /v1/locks/a%ff             | Host: localhost
          400 | malformed    | POST /v1/locks/é                | Host: localhost
          400 | duration     | POST /v1/locks/a?wait=5         | Host: localhost
          400 | unknown      | POST /v1/locks/a?timeout=5s     | Host: localhost
          400 | repeated     | POST /v1/locks/a?wait=0&wait=1s | Host: localhost
          403 | Host         | POST http://a.example/v1/locks/a | Host: localhost
          413 | bodies       | POST /v1/locks/a                | Host: localhost~Transfer-Encoding: chunked~~1~x~0
          405 | only POST    | GET /v1/renew/a                 | Host: localhost
          400 | ttl          | POST /v1/acquire/locks/a?ttl=0  | Host: localhost
          400 | at_most      | POST /v1/acquire/locks/a?at_most=0 | Host: localhost
          400 | owner        | POST /v1/acquire/locks/a?owner= | Host: localhost
          400 | letters      | POST /v1/acquire/locks/a?id=a/b | Host: localhost
          400 | letters      | POST /v1/release/               | Host: localhost
          400 | empty        | POST /v1/acquire/groups/        | Host: localhost
          400 | bucket       | GET /v1/watch/settings/a%20b    | Host: localhost
          400 | permits      | POST /v1/semaphores/a           | Host: localhost
          400 | permits      | POST /v1/semaphores/a?permits=0 | Host: localhost
          """)
  void shouldRejectABadRequest(int status, String message, String request, String headers)
      throws Exception {
    Call call = new Call(request, headers.replace("~", "\r\n"));

    assertEquals(status, call.status());
    String error = call.next().get("error").toString();
    assertTrue(error.contains(message), error);
    assertEquals(List.of(), locks.names());
  }

  @Test
  void shouldAcceptOnlyLoopbackAddresses() {
    for (String host : List.of("localhost", "127.0.0.1", "127.3.2.255", "::1", "[::1]")) {
      assertTrue(Agent.isLoopback(host), host);
    }
    for (String host : List.of("", "0.0.0.0", "::", "192.0.2.1", "127.0.0.256", "example.com")) {
      assertFalse(Agent.isLoopback(host), host);
    }
  }
}
