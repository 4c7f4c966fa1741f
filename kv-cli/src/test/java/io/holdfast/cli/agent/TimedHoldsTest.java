package io.holdfast.cli.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.agent.RunningAgent.Reply;
import io.holdfast.locks.Group;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("extended")
class TimedHoldsTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  @AutoClose private final RunningAgent agent = new RunningAgent();
  private final Locks locks = agent.locks;

  private Reply post(String path) throws Exception {
    return agent.call("POST /v1/" + path);
  }

  private void release(String... ids) throws Exception {
    for (String id : ids) {
      assertEquals(Map.of("released", true), post("release/" + id).ok());
    }
  }

  private void awaitWaiters(int count) throws Exception {
    Eventually.until(LONG, count + " waiters", () -> locks.status("a").waiters().size() == count);
  }

  private static void assertGone(String reason, Reply reply) {
    assertEquals(410, reply.status());
    assertTrue(reply.fields().get("error").toString().contains(reason), reply.toString());
  }

  @Test
  void shouldHoldALockBetweenRequests() throws Exception {
    var grant = post("acquire/locks/a?owner=billing&value=v&ttl=1m").ok();
    var holder = locks.holder("a").orElseThrow();
    assertEquals(
        List.of(grant.get("token"), "billing", "v"),
        List.of(holder.token().toString(), holder.owner(), holder.value().utf8()));
    assertEquals(409, post("acquire/locks/a?wait=0").status());

    assertEquals(grant.get("token"), post("renew/" + grant.get("id")).ok().get("token"));
    release((String) grant.get("id"), (String) grant.get("id"));

    assertTrue(locks.holder("a").isEmpty());
    assertGone("released", post("renew/" + grant.get("id")));
  }

  @Test
  void shouldReleaseEveryKindOfLockByItsReceiptAfterARestart() throws Exception {
    var receipts = new LinkedHashMap<String, Object>();
    for (String lock :
        List.of(
            "locks/a%20b?",
            "elections/e?", "read-locks/r?", "write-locks/w?", "semaphores/s?permits=1&")) {
      receipts.put(lock, post("acquire/" + lock + "ttl=30m").ok().get("receipt"));
    }
    agent.restart();

    int count = 0;
    for (var each : receipts.entrySet()) {
      String id = "hold" + count++;
      String rival = "acquire/" + each.getKey().replace("read-", "write-") + "wait=0&id=rival" + id;
      assertGone("may be held", post("renew/" + id));
      for (int attempt = 0; attempt < 2; attempt++) {
        var answer = post("release/" + id).ok();
        assertEquals(false, answer.get("released"));
        assertTrue(answer.get("warning").toString().contains("?receipt="), answer.toString());
      }
      assertEquals(409, post(rival).status());

      release(id + "?receipt=" + each.getValue(), id);

      post(rival).ok();
      assertEquals(
          Map.of("released", false),
          post("release/late" + id + "?receipt=" + each.getValue()).ok());
      post("renew/rival" + id).ok();
      release("rival" + id);
    }
  }

  @Test
  void shouldLeaveAGroupByItsReceiptAfterARestart() throws Exception {
    Object receipt = post("acquire/groups/a%20b?id=x&ttl=30m").ok().get("receipt");
    agent.restart();
    Object successor = post("acquire/groups/a%20b?id=y").ok().get("member");

    release("x?receipt=" + receipt);

    assertEquals(Map.of("released", false), post("release/z?receipt=" + receipt).ok());
    try (var leases = Leases.on(agent.store)) {
      assertEquals(
          List.of(successor),
          leases.group("a b").members().stream().map(Group.Member::id).toList());
    }
    release("y");
  }

  @Test
  void shouldHonourAReceiptWhileARetryWaitsBehindItsGrant() throws Exception {
    Object receipt = post("acquire/locks/a?id=x&ttl=30m").ok().get("receipt");
    agent.restart();
    var retry = agent.start("POST /v1/acquire/locks/a?id=x&ttl=30m");
    awaitWaiters(1);

    release("x?receipt=" + receipt);

    assertEquals(410, retry.get().status());
    post("acquire/locks/a?id=y&wait=20s").ok();
    release("y");
  }

  @Test
  void shouldHandOverAnUnrenewedLockOnlyAfterItsDeadline() throws Exception {
    long start = System.nanoTime();
    int deadline = (int) post("acquire/locks/a?id=x&ttl=2s").ok().get("deadline_ms");

    locks.mutex("a").acquire(LONG);

    assertTrue(Duration.ofNanos(System.nanoTime() - start).toMillis() >= deadline);
    assertGone("not renewed", post("renew/x"));
    assertEquals(Map.of("released", false), post("release/x").ok());
  }

  @Test
  void shouldKeepARenewedLockBeyondItsTtlUntilItsMaximumHoldTime() throws Exception {
    long start = System.nanoTime();
    post("acquire/locks/a?id=x&at_most=4s").ok();

    Eventually.until(LONG, "the end", () -> post("renew/x").status() != 200);

    assertTrue(Duration.ofNanos(System.nanoTime() - start).toSeconds() >= 4);
    assertGone("maximum hold time", post("renew/x"));
    locks.mutex("a").acquire(LONG);
  }

  @Test
  void shouldReturnTheSameFencingTokenForARetriedAcquire() throws Exception {
    String request = "acquire/semaphores/s?permits=3&id=x&ttl=1m";
    assertEquals(post(request).ok().get("token"), post(request).ok().get("token"));
    assertEquals(1, locks.semaphore("s", 3).status().holders().size());
    assertEquals(400, post("acquire/locks/other?id=x").status());

    release("x");

    assertGone("released", post(request));
  }

  @Test
  void shouldPreserveTheQueuePositionWhenAnAcquireIsRetried() throws Exception {
    var held = locks.mutex("a").acquire(LONG);
    assertEquals(409, post("acquire/locks/a?id=x&wait=0").status());
    var first = agent.start("POST /v1/acquire/locks/a?id=x");
    awaitWaiters(1);
    var _ = locks.mutex("a").acquireAsync(LONG);
    awaitWaiters(2);

    var retry = agent.start("POST /v1/acquire/locks/a?id=x");
    assertEquals(409, first.get().status());
    held.close();

    assertEquals("x", retry.get().ok().get("id"));
    release("x");
  }

  @Test
  void shouldUseTheNewWaitTimeoutWhenAnAcquireIsRetried() throws Exception {
    var held = locks.mutex("a").acquire(LONG);
    var first = agent.start("POST /v1/acquire/locks/a?id=x");
    awaitWaiters(1);
    assertEquals(409, post("acquire/locks/a?id=x&wait=0").status());
    assertEquals(409, first.get().status());
    awaitWaiters(0);

    var brief = agent.start("POST /v1/acquire/locks/a?id=y&wait=2s");
    awaitWaiters(1);
    var since = locks.status("a").waiters().get(0).since();
    var patient = agent.start("POST /v1/acquire/locks/a?id=y&wait=1h");
    assertEquals(409, brief.get().status());
    Eventually.until(
        LONG,
        "a second ticket",
        () -> locks.status("a").waiters().stream().anyMatch(each -> each.since().isAfter(since)));
    held.close();

    patient.get().ok();
    release("y");
  }

  @Test
  void shouldCancelAnAcquireWhenItsReleaseArrivesBeforeTheGrant() throws Exception {
    locks.mutex("a").acquire(LONG);
    var waiting = agent.start("POST /v1/acquire/locks/a?id=x");
    awaitWaiters(1);

    post("release/x").ok();
    post("release/y").ok();

    assertGone("before it was granted", waiting.get());
    awaitWaiters(0);
    assertGone("before it was granted", post("acquire/locks/b?id=y"));
  }

  @Test
  void shouldReportAnEviction() throws Exception {
    post("acquire/locks/a?id=x").ok();

    locks.evict("a", locks.holder("a").orElseThrow());

    Eventually.until(LONG, "the loss", () -> post("renew/x").status() != 200);
    assertGone("evicted", post("renew/x"));
  }

  @Test
  void shouldShareAReadWriteLockWithJavaClients() throws Exception {
    post("acquire/read-locks/a?id=x&ttl=1m").ok();
    post("acquire/read-locks/a?id=y&ttl=1m").ok();
    assertEquals(409, post("acquire/write-locks/a?wait=0").status());
    release("x", "y");

    post("acquire/write-locks/a?id=z&ttl=1m").ok();

    assertTrue(locks.readWriteLock("a").readLock().tryAcquire().isEmpty());
    release("z");
  }

  @Test
  void shouldAskHoldersToStopWhenShuttingDown() throws Exception {
    post("acquire/locks/a?id=x&ttl=1m").ok();
    var waiter = agent.start("POST /v1/acquire/locks/a");
    awaitWaiters(1);

    var closed = CompletableFuture.runAsync(agent.agent::close, agent.scheduler);

    assertEquals(503, waiter.get().status());
    assertGone(Agent.STOPPING, post("renew/x"));
    closed.get();
    assertFalse(locks.holder("a").isEmpty(), "the lock was released before its deadline");
  }
}
