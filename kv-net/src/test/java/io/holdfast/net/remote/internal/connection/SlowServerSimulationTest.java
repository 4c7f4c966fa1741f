package io.holdfast.net.remote.internal.connection;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.SimulatedServers.Link;
import io.holdfast.net.remote.internal.connection.SimulatedServers.State;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** How long one client stays with a server that has been slow, in virtual time. */
@Tag("G33")
class SlowServerSimulationTest {
  private static final Duration LEASE = ofSeconds(10);
  private static final Duration LATE = ofMillis(900);

  /** The time for a login and a write after the client has decided to leave. */
  private static final Duration SWITCH = ofMillis(150);

  private static final Call WRITE =
      new Call(
              "write",
              Call.Lane.RESERVED,
              Call.Effect.IDEMPOTENT,
              left -> new Outgoing("k", Bytes.EMPTY))
          .writing(0);
  private static final Call RENEWAL = WRITE.renewing(LEASE);

  private final VirtualScheduler scheduler = new VirtualScheduler(1);
  private final Random random = new Random(1);
  private final SimulatedServers servers = new SimulatedServers(scheduler, random);
  private SimulatedClient client = connect(RemoteOptions.to("n1"));

  private SimulatedClient connect(RemoteOptions.Builder options) {
    servers.links.clear();
    var connected = new SimulatedClient(options.build(), servers, scheduler, random);
    assertTrue(scheduler.runUntil(connected.failover.start()::isDone, ofSeconds(1)));
    return connected;
  }

  private CompletableFuture<?> await(Call call) {
    var outcome = client.requester.send(call).toCompletableFuture();
    assertTrue(scheduler.runUntil(outcome::isDone, ofSeconds(6)));
    return outcome;
  }

  /** Has the call answered after {@code time}, and later ones promptly. */
  private void answerAfter(Duration time, Call call) {
    servers.writeTime = time;
    assertFalse(await(call).isCompletedExceptionally());
    servers.writeTime = Duration.ZERO;
  }

  private void becomeSlow() {
    answerAfter(LATE, WRITE);
    answerAfter(LATE, WRITE);
  }

  /** Returns the hosts of the connections after the first. */
  private List<String> attempts() {
    return servers.links.stream().skip(1).map(link -> link.host).toList();
  }

  private void assertFailsOverAfter(Duration expected, State fault, Call call) {
    servers.set(client.current().host, fault);
    Duration start = scheduler.elapsed();
    assertFalse(await(call).isCompletedExceptionally());
    Duration took = scheduler.elapsed().minus(start);
    assertTrue(took.minus(expected).abs().compareTo(ofMillis(450)) <= 0, took::toString);
    assertTrue(fault != State.HUNG || took.compareTo(expected.plus(SWITCH)) <= 0, took::toString);
  }

  @ParameterizedTest
  @EnumSource(names = {"HUNG", "ISOLATED"})
  void shouldExtendTheLimitByTheTimeOfTheLastLateAnswer(State fault) {
    becomeSlow();

    assertFailsOverAfter(ofMillis(2400), fault, WRITE);
  }

  @Test
  void shouldAtMostDoubleTheLimit() {
    client = connect(RemoteOptions.to("n1").requestTimeout(ofSeconds(30)));
    answerAfter(ofSeconds(4), WRITE);
    answerAfter(ofSeconds(4), WRITE);

    assertFailsOverAfter(ofSeconds(3), State.HUNG, WRITE);
  }

  @Test
  void shouldLeaveAnIsolatedNodeAfterASlowLoginThatFollowsAHang() {
    servers.loginTime = LATE;
    servers.forgetConnections();
    var outcome = client.requester.send(WRITE).toCompletableFuture();
    assertTrue(scheduler.runUntil(() -> !attempts().isEmpty(), ofSeconds(2)));
    servers.set(attempts().get(0), State.ISOLATED);

    assertTrue(scheduler.runUntil(outcome::isDone, ofSeconds(4)));
    assertFalse(outcome.isCompletedExceptionally());
  }

  @Test
  void shouldResetANewConnectionWhenAnOldCallFails() {
    servers.loginTime = ofSeconds(3);
    servers.set("n1", State.DOWN);
    Link old = client.current();
    var outcome = client.requester.send(WRITE).toCompletableFuture();
    assertTrue(scheduler.runUntil(() -> !client.current().equals(old), ofSeconds(4)));
    Link silent = client.current();
    List.of("n2", "n3").forEach(host -> servers.set(host, State.HUNG));

    assertTrue(scheduler.runUntil(outcome::isCompletedExceptionally, ofSeconds(4)));
    scheduler.advance(ofMillis(1));

    assertTrue(silent.isClosed());
  }

  @ParameterizedTest
  @CsvSource({"0, 2", "900, 62"})
  void shouldMoveToTheLeaderAfterAPromptAnswerOrAfterAMinute(int answerMillis, int seconds) {
    client = connect(RemoteOptions.to("n1").preferLeader());
    becomeSlow();
    servers.leader = "n2";
    servers.advertise();
    for (int i = 0; i < 10; i++) {
      becomeSlow();
    }
    assertEquals("n1", client.current().host);

    Duration end = scheduler.elapsed().plusSeconds(seconds);
    while (scheduler.elapsed().compareTo(end) < 0) {
      answerAfter(ofMillis(answerMillis), WRITE);
    }

    assertEquals("n2", client.current().host);
  }

  @Test
  void shouldNotReturnToASlowLeaderThatHeldARenewal() {
    servers.leader = "n1";
    client = connect(RemoteOptions.to("n1").preferLeader());
    becomeSlow();
    servers.advertise();
    servers.set("n1", State.STUCK);

    assertFalse(await(RENEWAL).isCompletedExceptionally());
    Link chosen = client.current();
    scheduler.advance(ofSeconds(5));

    assertEquals(chosen, client.current());
  }

  @Test
  void shouldRepeatTheSearchAlthoughTwoOfFiveNodesHang() {
    servers.advertised = List.of("n1:4222", "n2:4222", "n3:4222", "n4:4222", "n5:4222");
    servers.advertise();
    becomeSlow();
    List.of("n4", "n5").forEach(host -> servers.set(host, State.HUNG));
    List.of("n1", "n2", "n3").forEach(host -> servers.set(host, State.DOWN));
    scheduler.advance(ofMillis(700));

    servers.set("n2", State.HEALTHY);

    assertTrue(scheduler.runUntil(client.failover::isConnected, ofMillis(1500)));
  }

  @Test
  void shouldNotTakeOnePauseForSlowness() {
    servers.writeTime = LATE;
    var unused = client.requester.send(WRITE);
    scheduler.advance(ofMillis(100));
    answerAfter(LATE, WRITE);

    assertFailsOverAfter(ofMillis(1500), State.HUNG, WRITE);
  }

  @Test
  void shouldFailOverQuicklyAgainAfterAPromptAnswer() {
    becomeSlow();
    answerAfter(Duration.ZERO, WRITE);

    assertFailsOverAfter(ofMillis(1500), State.HUNG, WRITE);
  }

  @Test
  void shouldForgetOldLateAnswers() {
    becomeSlow();
    scheduler.advance(ofSeconds(10));
    answerAfter(LATE, WRITE);

    assertFailsOverAfter(ofMillis(1500), State.HUNG, WRITE);
  }

  @ParameterizedTest
  @CsvSource({"2000, 2200", "3300, 1500"})
  void shouldLeaveASlowServerWhileAFailoverFitsTheLease(int sinceRenewalMillis, int millis) {
    answerAfter(LATE, WRITE);
    answerAfter(LATE, RENEWAL);
    scheduler.advance(ofMillis(sinceRenewalMillis).minus(LATE));

    assertFailsOverAfter(ofMillis(millis), State.HUNG, RENEWAL);
  }

  @Test
  void shouldNotDelayARenewalWhoseDeadlineIsUnknown() {
    becomeSlow();

    assertFailsOverAfter(ofMillis(1500), State.HUNG, RENEWAL);
  }

  @Test
  void shouldLeaveASlowServerWhileAFailoverFitsTheRequestTimeout() {
    client = connect(RemoteOptions.to("n1").requestTimeout(ofSeconds(3)));
    becomeSlow();

    assertFailsOverAfter(ofMillis(1500), State.HUNG, WRITE);
  }

  @Test
  void shouldProbeLaterAndNotResendWhileTheServerIsSlow() {
    becomeSlow();
    int probes = servers.probes;
    int writes = servers.writes;

    answerAfter(LATE, WRITE);
    assertEquals(probes, servers.probes);
    answerAfter(ofSeconds(4), WRITE);
    assertEquals(writes + 2, servers.writes);
  }

  @Test
  void shouldResetASilentConnectionWhenACallFails() {
    becomeSlow();
    Link silent = client.current();
    List.of("n1", "n2", "n3").forEach(host -> servers.set(host, State.HUNG));

    assertTrue(await(WRITE).isCompletedExceptionally());
    scheduler.advance(ofMillis(1));

    assertTrue(silent.isClosed());
  }

  @Test
  void shouldResetASilentConnectionOnCloseBeforeItIsProbed() {
    becomeSlow();
    servers.forgetConnections();
    var unused = client.requester.send(WRITE);
    scheduler.advance(LATE);

    assertTrue(client.failover.close().isDone());

    assertTrue(client.current().isClosed());
  }

  @Test
  void shouldNotConnectAgainToNodesThatAreTooBusyToGreet() {
    List.of("n2", "n3").forEach(host -> servers.set(host, State.HUNG));
    servers.set("n1", State.DOWN);

    scheduler.advance(ofMillis(1400));

    assertEquals(2, servers.openLinks().count());
  }

  @Test
  void shouldWaitForAMajorityThatIsTooBusyToGreetAfterAClosedConnection() {
    client = connect(RemoteOptions.to("n1", "n2", "n3"));
    scheduler.advance(ofSeconds(2));
    List.of("n1", "n2", "n3").forEach(host -> servers.set(host, State.HUNG));
    client.current().abort();

    scheduler.advance(ofMillis(1400));

    assertEquals(2, attempts().size());
    assertFalse(attempts().contains(client.current().host));
  }

  @Test
  void shouldRenewInTimeAlthoughProxiesNeverForwardTheFirstAttempts() {
    List.of("n1", "n2", "n3").forEach(host -> servers.set(host, State.HUNG));
    var outcome = client.requester.send(RENEWAL).toCompletableFuture();
    scheduler.advance(ofMillis(2500));
    servers.forgetConnections();
    List.of("n1", "n2", "n3").forEach(host -> servers.set(host, State.HEALTHY));

    assertTrue(scheduler.runUntil(outcome::isDone, ofSeconds(2)));
    assertFalse(outcome.isCompletedExceptionally());
  }

  @Test
  void shouldTryOnlyTheThirdNodeDuringTheElectionThatFollowsAHang() {
    client = connect(RemoteOptions.to("n1", "n2", "n3"));
    String hung = client.current().host;
    List.of("n1", "n2", "n3").forEach(host -> servers.set(host, State.ISOLATED));
    servers.set(hung, State.HUNG);
    var unused = client.requester.send(WRITE);

    scheduler.advance(ofMillis(3500));

    assertFalse(attempts().contains(hung));
    assertEquals(1, attempts().stream().filter(client.current().host::equals).count());
    assertEquals(2, attempts().stream().distinct().count());
  }

  @ParameterizedTest
  @CsvSource({"0, false, false", "7, false, true", "7, true, false"})
  void shouldLeaveOutAnUnreadyNodeInUseOnlyAfterAnOutageOrWhileSlow(
      int secondsSinceOutage, boolean slow, boolean tried) {
    servers.set("n1", State.DOWN);
    scheduler.advance(ofSeconds(secondsSinceOutage + 1));
    if (slow) {
      becomeSlow();
    }
    List.of("n2", "n3").forEach(host -> servers.set(host, State.ISOLATED));
    int before = attempts().size();
    var unused = client.requester.send(WRITE);

    scheduler.advance(ofSeconds(3));

    List<String> search = attempts().subList(before, attempts().size());
    assertFalse(search.isEmpty());
    assertEquals(tried, search.contains(client.current().host), search::toString);
  }

  @Test
  void shouldReturnToTheSilentNodeIfTheOthersStayUnready() {
    servers.forgetConnections();
    List.of("n2", "n3").forEach(host -> servers.set(host, State.ISOLATED));

    var unused = await(WRITE);

    assertFalse(await(WRITE).isCompletedExceptionally());
    assertEquals("n1", client.current().host);
  }

  @Test
  void shouldWaitForOneNodeAtATimeToConfirmALateRenewalWhileTheServersAreSlow() {
    becomeSlow();
    servers.set("n1", State.STUCK);
    List.of("n2", "n3").forEach(host -> servers.set(host, State.HUNG));
    var unused = client.requester.send(RENEWAL);

    scheduler.advance(ofMillis(2800));

    assertEquals(1, attempts().size());
  }

  @ParameterizedTest
  @CsvSource({"300, false", "600, true"})
  void shouldTakeALoginOfOverHalfASecondForSlow(int loginMillis, boolean slow) {
    servers.loginTime = ofMillis(loginMillis);
    servers.set("n1", State.DOWN);

    scheduler.advance(ofSeconds(1));

    assertEquals(slow, client.failover.slowness().isSlow());
  }

  @Test
  void shouldReturnToTheSilentNodeAtOnceIfTheThirdIsUnreachable() {
    servers.advertised = List.of("n1:4222", "n2:4222", "x3:4222");
    servers.advertise();
    scheduler.advance(ofSeconds(1));
    servers.set("n2", State.ISOLATED);
    servers.forgetConnections();
    var outcome = client.requester.send(WRITE).toCompletableFuture();

    assertTrue(scheduler.runUntil(outcome::isDone, ofMillis(2500)));
    assertFalse(outcome.isCompletedExceptionally());
  }

  @Test
  void shouldLeaveAnIsolatedNodeAtOnceAfterALoginOfLessThanHalfASecond() {
    servers.loginTime = ofMillis(300);
    List.of("n2", "n3").forEach(host -> servers.set(host, State.DOWN));
    servers.set("n1", State.ISOLATED);
    client.current().abort();
    assertTrue(scheduler.runUntil(() -> !client.current().isClosed(), ofSeconds(2)));
    List.of("n2", "n3").forEach(host -> servers.set(host, State.HEALTHY));
    var outcome = client.requester.send(WRITE.renewing(ofSeconds(2))).toCompletableFuture();

    assertTrue(scheduler.runUntil(outcome::isDone, ofMillis(1100)));
    assertFalse(outcome.isCompletedExceptionally());
  }

  @Test
  void shouldNotWaitForAHungNodeOfFiveWhileTheServersAreSlow() {
    servers.advertised = List.of("n1:4222", "n2:4222", "n3:4222", "n4:4222", "n5:4222");
    client = connect(RemoteOptions.to("n1", "n2", "n3"));
    becomeSlow();
    List.of("n1", "n2", "n3", "n4", "n5").forEach(host -> servers.set(host, State.HUNG));
    servers.set(client.current().host, State.STUCK);
    var unused = client.requester.send(RENEWAL);

    scheduler.advance(ofMillis(2800));

    assertTrue(attempts().size() > 2, attempts()::toString);
  }

  @ParameterizedTest
  @CsvSource({"10, 2000", "3, 500"})
  void shouldReturnToTheSilentNodeInTimeIfTheThirdNeverGreets(int leaseSeconds, int millis) {
    client = connect(RemoteOptions.to("n1", "n2", "n3"));
    servers.forgetConnections();
    List.of("n1", "n2", "n3").stream()
        .filter(host -> !host.equals(client.current().host))
        .forEach(host -> servers.set(host, State.ISOLATED));
    var renewal = WRITE.renewing(ofSeconds(leaseSeconds));
    var outcome = client.requester.send(renewal).toCompletableFuture();
    Link silent = client.current();
    assertTrue(scheduler.runUntil(() -> !client.current().equals(silent), ofSeconds(2)));
    List.of("n1", "n2", "n3").stream()
        .filter(host -> !host.equals(silent.host) && !host.equals(client.current().host))
        .forEach(host -> servers.set(host, State.HUNG));

    assertTrue(scheduler.runUntil(outcome::isDone, ofMillis(millis)));
    assertFalse(outcome.isCompletedExceptionally());
  }

  @Test
  void shouldNotWaitForGreetingsOnNats() {
    servers.nats = true;
    client = connect(RemoteOptions.to("n1", "n2", "n3"));
    scheduler.advance(ofSeconds(2));
    List.of("n1", "n2", "n3").forEach(host -> servers.set(host, State.HUNG));
    client.current().abort();

    scheduler.advance(ofMillis(700));

    assertEquals(3, attempts().size());
  }

  @Test
  void shouldReturnToASlowAndSilentNodeWithoutWaitingForTheThird() {
    client = connect(RemoteOptions.to("n1", "n2", "n3"));
    becomeSlow();
    servers.forgetConnections();
    Link silent = client.current();
    var others = Stream.of("n1", "n2", "n3").filter(host -> !host.equals(silent.host)).toList();
    servers.set(others.get(0), State.ISOLATED);
    servers.set(others.get(1), State.HUNG);
    var outcome = client.requester.send(WRITE).toCompletableFuture();
    assertTrue(scheduler.runUntil(() -> !attempts().isEmpty(), ofSeconds(3)));

    assertTrue(scheduler.runUntil(outcome::isDone, ofMillis(700)));
    assertFalse(outcome.isCompletedExceptionally());
  }

  @Test
  void shouldNotWaitForGreetingsAfterSilence() {
    client = connect(RemoteOptions.to("n1", "n2", "n3"));
    servers.forgetConnections();
    List.of("n1", "n2", "n3").stream()
        .filter(host -> !host.equals(client.current().host))
        .forEach(host -> servers.set(host, State.HUNG));
    var outcome = client.requester.send(WRITE).toCompletableFuture();
    assertTrue(scheduler.runUntil(() -> !attempts().isEmpty(), ofSeconds(3)));

    assertTrue(scheduler.runUntil(outcome::isDone, ofMillis(700)));
    assertFalse(outcome.isCompletedExceptionally());
  }
}
