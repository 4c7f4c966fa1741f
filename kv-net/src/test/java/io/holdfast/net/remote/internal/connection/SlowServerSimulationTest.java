package io.holdfast.net.remote.internal.connection;

import static io.holdfast.net.remote.internal.connection.FailoverWorld.LEASE;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.NEVER;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.RESUMPTION;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.assertWithin;
import static io.holdfast.net.remote.internal.connection.FailoverWorld.simulate;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.net.remote.internal.connection.SimulatedServers.Kind;
import io.holdfast.net.remote.internal.connection.SimulatedServers.State;
import io.holdfast.net.remote.internal.request.Call;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A client neither flees from slow servers nor adds to their load, and still leaves a failed one.
 */
@Tag("G33")
class SlowServerSimulationTest {
  /** Has two writes answered after {@code time}, and later ones promptly. */
  private static void answerAfter(FailoverWorld world, Duration time) {
    world.servers.writeTime = time;
    assertNotEquals(NEVER, world.write());
    assertNotEquals(NEVER, world.write());
    world.servers.writeTime = Duration.ZERO;
  }

  private static void pause(FailoverWorld world, Duration time) {
    world.servers.set("n1", State.HUNG);
    world.scheduler.schedule(time, () -> world.servers.set("n1", State.HEALTHY));
  }

  @ParameterizedTest
  @CsvSource({"CURRENT, 700, 0", "CURRENT, 1400, 0", "RELEASE_0_12, 900, 0", "NATS, 1400, 1"})
  void shouldStayDuringABriefPause(Kind kind, int millis, int connections) {
    simulate(
        kind,
        "n1",
        world -> {
          pause(world, ofMillis(millis));
          long made = world.connectionsDuring(() -> assertWithin(RESUMPTION, world.renew(LEASE)));
          assertEquals(connections, made);
          assertEquals(0, world.client.moves);
        });
  }

  @Test
  void shouldStayDuringABriefPauseThatBeginsWithAnIdlePing() {
    simulate(
        Kind.CURRENT,
        "n1",
        world -> {
          world.current().pinged = false;
          assertTrue(world.scheduler.runUntil(() -> world.current().pinged, ofSeconds(30)));
          pause(world, ofMillis(1400));
          assertWithin(RESUMPTION, world.renew(LEASE));
          assertEquals(0, world.client.moves);
        });
  }

  @ParameterizedTest
  @CsvSource({"CURRENT", "RELEASE_0_12"})
  void shouldNotLeaveAStalledLeaderForItsFollowers(Kind kind) {
    simulate(
        kind,
        "n1",
        servers -> servers.leader = "n1",
        world -> {
          world.servers.writeTime = ofSeconds(4);
          assertWithin(ofMillis(4100), world.write());
          assertEquals(0, world.client.moves);
          assertEquals(1, world.servers.writes);
        });
  }

  @Test
  void shouldNotLeaveAStalledLeaderWhileTheNodesAnnounceChanges() {
    simulate(
        Kind.CURRENT,
        "n1",
        servers -> servers.leader = "n1",
        world -> {
          world.servers.writeTime = ofSeconds(4);
          world.servers.roundTrip = ofMillis(20);
          for (int millis = 1000; millis < 4000; millis += 330) {
            world.scheduler.schedule(ofMillis(millis), world.servers::advertise);
          }
          assertWithin(ofMillis(4100), world.write());
          assertEquals(0, world.client.moves);
          assertEquals(1, world.servers.writes);
        });
  }

  @Test
  void shouldLeaveALeaderThatStillSendsButReceivesNoRequest() {
    simulate(
        Kind.CURRENT,
        "n1",
        servers -> servers.leader = "n1",
        world -> {
          world.current().forgotten = true;
          world.current().streaming = true;
          assertWithin(ofMillis(1900), world.renew(LEASE));
        });
  }

  @Test
  void shouldLeaveAStalledFollower() {
    simulate(
        Kind.CURRENT,
        "n1",
        servers -> servers.leader = "n2",
        world -> {
          world.servers.set("n1", State.STUCK);
          assertWithin(ofMillis(1900), world.write());
        });
  }

  @Test
  void shouldStayWhileALargeWriteIsSlow() {
    simulate(
        Kind.CURRENT,
        "n1",
        world -> {
          pause(world, ofMillis(2300));
          assertWithin(
              RESUMPTION, world.time(FailoverWorld.write(Call.Lane.NORMAL).writing(700_000)));
          assertEquals(0, world.client.moves);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {900, 2000, 4000})
  void shouldMoveAtMostTwiceAndSendEachWriteOnceWhileAllServersAreSlow(int millis) {
    simulate(
        Kind.CURRENT,
        "n1",
        world -> {
          world.servers.writeTime = ofMillis(millis);
          assertNotEquals(NEVER, world.write());
          int moves = world.client.moves;
          int writes = world.servers.writes;
          for (int i = 0; i < 10; i++) {
            assertEquals(
                0, world.connectionsDuring(() -> assertNotEquals(NEVER, world.renew(LEASE))));
          }
          assertTrue(moves <= 2);
          assertEquals(moves, world.client.moves);
          assertEquals(writes + 10, world.servers.writes);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void shouldKeepTheOnlyConnectionWhileItsRoundTripIsLong(int seconds) {
    simulate(
        Kind.CURRENT,
        "n1",
        servers -> servers.advertised = List.of(),
        world -> {
          world.servers.roundTrip = ofSeconds(seconds);
          for (int i = 0; i < 10; i++) {
            assertNotEquals(NEVER, world.renew(LEASE));
          }
          assertEquals(0, world.client.moves);
        });
  }

  @ParameterizedTest
  @CsvSource({"900, HUNG, 2700", "900, ISOLATED, 2950", "2000, HUNG, 3600"})
  void shouldLeaveASlowServerThatFails(int answerMillis, State fault, int millis) {
    simulate(
        Kind.CURRENT,
        "n1",
        world -> {
          answerAfter(world, ofMillis(answerMillis));
          world.scheduler.advance(ofSeconds(1));
          world.servers.set(world.current().host, fault);
          assertWithin(ofMillis(millis), world.renew(LEASE));
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldForgetSlowAnswersAfterAPromptOneOrAfterAWhile(boolean prompt) {
    simulate(
        Kind.CURRENT,
        "n1",
        world -> {
          answerAfter(world, ofMillis(1400));
          if (prompt) {
            answerAfter(world, Duration.ZERO);
          }
          world.scheduler.advance(ofSeconds(prompt ? 1 : 10));
          world.servers.set("n1", State.HUNG);
          assertWithin(ofMillis(1650), world.write());
        });
  }

  /** Every further attempt costs both sides a handshake, which makes all logins slower still. */
  @ParameterizedTest
  @CsvSource({
    "CURRENT, 4000, 0",
    "RELEASE_0_12, 1200, 1",
    "RELEASE_0_12, 4000, 2",
    "NATS, 1200, 1"
  })
  @Tag("G35")
  void shouldLimitAttemptsWhenLoginsAreSlow(Kind kind, int loginMillis, int attempts) {
    simulate(
        kind,
        "n1 n2 n3",
        world -> {
          world.servers.loginTime = ofMillis(loginMillis);
          world.servers.set(world.current().host, State.DOWN);
          long made =
              world.connectionsDuring(
                  () -> assertWithin(ofMillis(loginMillis + 500), world.write()));
          assertEquals(attempts, made);
        });
  }

  @Test
  @Tag("G35")
  void shouldKeepASlowlyEstablishedConnectionDuringAnElection() {
    simulate(
        Kind.RELEASE_0_12,
        "n1 n2 n3",
        world -> {
          String failed = world.current().host;
          world.servers.loginTime = ofMillis(1200);
          world.servers.setAll(State.ISOLATED);
          world.servers.set(failed, State.DOWN);
          world.scheduler.schedule(
              ofSeconds(2),
              () ->
                  world.servers.hosts.stream()
                      .filter(host -> !host.equals(failed))
                      .forEach(host -> world.servers.set(host, State.HEALTHY)));
          assertEquals(1, world.connectionsDuring(() -> assertWithin(RESUMPTION, world.write())));
        });
  }

  @Test
  void shouldNotDialAgainWhereNodesAreTooBusyToGreet() {
    simulate(
        Kind.RELEASE_0_12,
        "n1",
        world -> {
          List.of("n2", "n3").forEach(host -> world.servers.set(host, State.HUNG));
          world.servers.set("n1", State.DOWN);
          world.scheduler.schedule(ofSeconds(2), () -> world.servers.set("n2", State.HEALTHY));
          assertEquals(2, world.connectionsDuring(() -> assertWithin(RESUMPTION, world.write())));
        });
  }

  @ParameterizedTest
  @CsvSource({"CURRENT", "RELEASE_0_12"})
  void shouldNotReturnSoonToALeaderThatHeldARenewal(Kind kind) {
    simulate(
        kind,
        "n1 n2 n3",
        servers -> servers.leader = "n1",
        world -> {
          world.current().forgotten = true;
          assertWithin(RESUMPTION, world.renew(LEASE));
          world.scheduler.advance(ofSeconds(40));
          assertNotEquals("n1", world.current().host);
          world.scheduler.advance(ofSeconds(30));
          assertEquals("n1", world.current().host);
        });
  }

  @Test
  void shouldLeaveASlowFollowerForTheLeader() {
    simulate(
        Kind.CURRENT,
        "n1 n2 n3",
        servers -> servers.leader = "n1",
        world -> {
          world.servers.leader = "n2";
          world.servers.advertise();
          for (int i = 0; i < 4; i++) {
            answerAfter(world, ofMillis(900));
          }
          assertEquals("n2", world.current().host);
        });
  }
}
