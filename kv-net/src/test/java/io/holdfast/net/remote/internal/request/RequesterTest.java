package io.holdfast.net.remote.internal.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.remote.FakeTransport;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteOptions.BreakerOptions;
import io.holdfast.net.remote.internal.connection.Transport;
import io.holdfast.net.remote.internal.request.Call.Effect;
import io.holdfast.net.remote.internal.request.Call.Lane;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("G6")
class RequesterTest {
  private static final String PASSING =
      "{\"error\":{\"code\":503,\"err_code\":20008,\"description\":\"no leader\"}}";
  private static final String BUSY =
      "{\"error\":{\"code\":429,\"err_code\":10167,\"description\":\"busy\"}}";
  private static final String FULL = PASSING.replace("no leader", "the disk has no space");
  private static final String UNKNOWN =
      "{\"error\":{\"code\":504,\"err_code\":20009,\"description\":\"who knows\"}}";

  private final VirtualScheduler scheduler = new VirtualScheduler(1);
  private final FakeTransport link = new FakeTransport();
  private final Requester requester = requester(4096);

  private Requester requester(int maxInFlight) {
    return new Requester(
        link,
        scheduler,
        RemoteOptions.to("nats://fake:4222")
            .requestTimeout(Duration.ofSeconds(5))
            .attemptTimeout(Duration.ofSeconds(1))
            .maxInFlight(maxInFlight)
            .breaker(new BreakerOptions(4, 50, Duration.ofSeconds(2)))
            .build(),
        RemoteListener.NONE);
  }

  private CompletionStage<Reply> make(Effect effect) {
    return make(Lane.NORMAL, effect);
  }

  private CompletionStage<Reply> make(Lane lane, Effect effect) {
    var message = new Transport.Outgoing("subject", Bytes.EMPTY);
    return requester.send(new Call("try it", lane, effect, left -> message));
  }

  private static Reply join(CompletionStage<Reply> outcome) {
    return outcome.toCompletableFuture().join();
  }

  private static <X extends Throwable> X failure(Class<X> kind, CompletionStage<?> stage) {
    var outcome = stage.toCompletableFuture();
    assertTrue(outcome.isDone(), "no outcome yet");
    var wrapped = assertThrows(CompletionException.class, outcome::join);
    return assertInstanceOf(kind, wrapped.getCause());
  }

  @Test
  void shouldCompleteACallWithASingleRequest() {
    var outcome = make(Effect.ONCE);

    link.answer(0, "{\"seq\":7}");
    scheduler.advance(Duration.ZERO);

    assertEquals(7, join(outcome).result().number("seq"));
    assertEquals(1, link.sent.size());
  }

  @Test
  void shouldCompleteDirectCallsOnTheReceivingThread() {
    var message = new Transport.Outgoing("subject", Bytes.EMPTY);
    var outcome =
        requester.direct().send(new Call("try it", Lane.NORMAL, Effect.ONCE, left -> message));

    link.answer(0, "{\"seq\":7}");

    assertTrue(outcome.toCompletableFuture().isDone(), "it was handed over");
    assertEquals(7, join(outcome).result().number("seq"));
  }

  @Test
  void shouldFreeAnInFlightSlotBeforeCompletingTheCall() {
    Requester single = requester(1);
    var message = new Transport.Outgoing("subject", Bytes.EMPTY);
    var call = new Call("try it", Lane.NORMAL, Effect.ONCE, left -> message);
    link.answerAll("{\"seq\":7}");

    var second = single.send(call).thenCompose(first -> single.send(call));
    scheduler.advance(Duration.ZERO);

    assertEquals(7, join(second).result().number("seq"));
  }

  private CompletionStage<Reply> read(String subject) {
    return requester.send(Call.read("read it", new Transport.Outgoing(subject, Bytes.EMPTY)));
  }

  @ParameterizedTest
  @CsvSource({
    "HOLDFAST, $HOLDFAST.API.LIST.b, 1",
    "HOLDFAST, $JS.API.STREAM.NAMES, 5",
    "NATS, $HOLDFAST.API.INFO, 5"
  })
  void shouldResendAnUnansweredReadUnlessTheExtensionServesIt(
      Transport.ServerKind server, String subject, int copies) {
    link.serverKind = server;
    var outcome = read(subject);
    scheduler.advance(Duration.ofMillis(5100));

    assertEquals(copies, link.sent.size());
    failure(UnavailableException.class, outcome);
    assertFalse(link.checks.isEmpty(), "the server was not checked");
  }

  @Test
  void shouldResendAnExtensionReadOnceOnANewConnectionAndAfterItsRefusal() {
    var outcome = read("$HOLDFAST.API.GET.b");
    requester.reconnected();
    scheduler.advance(Duration.ZERO);
    link.answer(0, PASSING);
    scheduler.advance(Duration.ofSeconds(2));
    assertEquals(2, link.sent.size());

    link.answer(1, PASSING);
    scheduler.advance(Duration.ofSeconds(2));
    link.answer(2, "{}");
    scheduler.advance(Duration.ZERO);
    assertTrue(join(outcome).error().isEmpty());
  }

  @Test
  void shouldResendAReadWhoseConnectionChangesWhileItIsSent() {
    Call.Attempt switching =
        left -> {
          if (link.sent.isEmpty()) {
            requester.reconnected();
            scheduler.advance(Duration.ZERO);
          }
          return new Transport.Outgoing("$HOLDFAST.API.GET.b", Bytes.EMPTY);
        };
    var _ = requester.send(new Call("read it", Lane.NORMAL, Effect.READ, switching));
    scheduler.advance(Duration.ZERO);

    assertEquals(2, link.sent.size());
  }

  @Test
  void shouldFailAReadThatIsDeniedWhileItIsSent() {
    Call.Attempt denied =
        left -> {
          requester.serverError("Permissions Violation for Publish to \"$HOLDFAST.API.GET.b\"");
          requester.serverError("Permissions Violation for Publish to \"$HOLDFAST.API.GET.c\"");
          scheduler.advance(Duration.ZERO);
          return new Transport.Outgoing("$HOLDFAST.API.GET.b", Bytes.EMPTY);
        };
    var outcome = requester.send(new Call("read it", Lane.NORMAL, Effect.READ, denied));
    scheduler.advance(Duration.ZERO);

    failure(UnauthorisedException.class, outcome.toCompletableFuture());
  }

  @Test
  void shouldTimeOutManyCallsOnTime() {
    var first = make(Effect.ONCE);
    scheduler.advance(Duration.ofSeconds(3));
    var second = make(Effect.ONCE);
    link.answer(1, "{}");
    var third = make(Effect.ONCE);

    scheduler.advance(Duration.ofMillis(2100));
    failure(IndeterminateException.class, first);
    assertFalse(third.toCompletableFuture().isDone());
    scheduler.advance(Duration.ofSeconds(3));

    failure(IndeterminateException.class, third);
    assertTrue(join(second).error().isEmpty());
  }

  @Test
  void shouldResendIdempotentRequestsAndAcceptALateFirstReply() {
    var outcome = make(Effect.IDEMPOTENT);

    scheduler.advance(Duration.ofMillis(1100));
    assertEquals(2, link.sent.size());
    link.answer(0, "{\"seq\":7}");
    scheduler.advance(Duration.ZERO);

    assertEquals(7, join(outcome).result().number("seq"));
    assertEquals(2, join(outcome).attempts());
  }

  @Test
  void shouldNotResendARequestThatIsNotIdempotent() {
    var outcome = make(Effect.ONCE);

    scheduler.advance(Duration.ofSeconds(6));

    assertEquals(1, link.sent.size());
    failure(IndeterminateException.class, outcome);
  }

  @Test
  void shouldDistinguishAnUnansweredReadFromAnUnansweredWrite() {
    var read = make(Effect.READ);
    var write = make(Effect.IDEMPOTENT);

    scheduler.advance(Duration.ofSeconds(6));

    failure(UnavailableException.class, read);
    failure(IndeterminateException.class, write);
  }

  @Test
  void shouldReportUnavailableWhenNothingWasSent() {
    link.connected = false;
    var outcome = make(Effect.ONCE);

    scheduler.advance(Duration.ofSeconds(6));

    assertEquals(0, link.sent.size());
    var failure = failure(UnavailableException.class, outcome);
    assertTrue(failure.toString().contains("nats://fake:4222"), failure::toString);
  }

  @Test
  void shouldCheckServerHealthWhileAReplyIsOverdue() {
    make(Effect.ONCE);

    scheduler.advance(Duration.ofMillis(490));
    assertEquals(0, link.checks.size());
    scheduler.advance(Duration.ofMillis(300));
    assertEquals(2, link.checks.size());
    link.answer(0, "{}");
    scheduler.advance(Duration.ofSeconds(5));

    assertEquals(2, link.checks.size());
  }

  @Test
  void shouldCheckServerHealthWhenACallIsRejectedRepeatedly() {
    link.answerAll(PASSING);
    make(Effect.IDEMPOTENT);

    scheduler.advance(Duration.ofMillis(600));

    assertEquals(1, link.checks.size());
  }

  private CompletionStage<Reply> send(String subject, Lane lane, UnaryOperator<Call> kind) {
    var message = new Transport.Outgoing(subject, Bytes.EMPTY);
    return requester.send(kind.apply(new Call(subject, lane, Effect.IDEMPOTENT, left -> message)));
  }

  private void renew() {
    send("renew", Lane.RESERVED, call -> call.writing(0).renewing(Duration.ofSeconds(10)));
  }

  @Test
  @Tag("G33")
  void shouldHoldCallsInOrderBehindALateRenewalButNotReleases() {
    renew();
    scheduler.advance(Duration.ofMillis(600));

    send("first", Lane.NORMAL, call -> call.writing(0));
    send("second", Lane.NORMAL, call -> call);
    send("release", Lane.RESERVED, call -> call.writing(0));
    scheduler.advance(Duration.ofSeconds(1));
    assertEquals(List.of("renew", "release"), subjects());

    link.answer(0, "{}");
    scheduler.advance(Duration.ZERO);
    assertEquals(List.of("renew", "release", "first", "second"), subjects());
  }

  @Test
  void shouldHoldACallForAtMostHalfOfItsTimeout() {
    renew();
    link.answer(0, "{}");
    link.awaitsLeader = true;

    send("write", Lane.NORMAL, call -> call.writing(0));
    scheduler.advance(Duration.ofMillis(2499));
    assertEquals(List.of("renew"), subjects());
    scheduler.advance(Duration.ofMillis(2));
    assertEquals(List.of("renew", "write"), subjects());
  }

  @Test
  void shouldHoldNoCallOfAClientWithoutLeases() {
    link.awaitsLeader = true;

    make(Effect.READ);

    assertEquals(1, link.sent.size());
  }

  @Test
  void shouldFailAHeldWriteOnCloseAsNotSent() {
    renew();
    link.awaitsLeader = true;
    var held = send("write", Lane.NORMAL, call -> call.writing(0));

    requester.close();
    scheduler.advance(Duration.ZERO);

    failure(UnavailableException.class, held);
    assertEquals(List.of("renew"), subjects());
  }

  @Test
  void shouldReportTheBreakerAsOpenOnlyWhileItRefusesCalls() {
    for (int i = 0; i < 4; i++) {
      make(Effect.IDEMPOTENT);
    }
    scheduler.advance(Duration.ofMillis(5100));
    assertTrue(requester.isBreakerOpen());
    assertEquals(4, link.timedOutWrites);

    scheduler.advance(Duration.ofSeconds(2));

    assertFalse(requester.isBreakerOpen());
  }

  @Test
  void shouldSendPendingCallsImmediatelyAfterReconnecting() {
    link.connected = false;
    make(Effect.ONCE);
    link.connected = true;

    requester.reconnected();
    scheduler.advance(Duration.ZERO);

    assertEquals(1, link.sent.size());
  }

  @Test
  void shouldRetryAfterABackoffOnATransientError() {
    var outcome = make(Effect.ONCE);
    link.answer(0, PASSING);
    scheduler.advance(Duration.ofMillis(200));
    assertEquals(2, link.sent.size());

    link.answer(1, "{}");
    scheduler.advance(Duration.ZERO);

    assertTrue(join(outcome).error().isEmpty());
  }

  @Test
  void shouldReportTheServersErrorWhenNothingWasApplied() {
    link.answerAll(PASSING);
    var outcome = make(Effect.IDEMPOTENT);
    scheduler.advance(Duration.ofSeconds(6));

    var failure = failure(UnavailableException.class, outcome);
    assertTrue(failure.toString().contains("no leader"), failure::toString);
  }

  /** As during a restart of the only server that has them. */
  @Test
  void shouldRetryWhileTheStreamApiHasNoResponders() {
    var question = new Transport.Outgoing("$JS.API.STREAM.INFO.KV_B", Bytes.EMPTY);
    var outcome = requester.send(Call.read("look at it", question));
    link.answerUnserved(0);
    scheduler.advance(Duration.ofMillis(200));

    link.answer(1, "{}");
    scheduler.advance(Duration.ZERO);

    assertTrue(join(outcome).error().isEmpty());
  }

  @Test
  void shouldRetryAnIdempotentWriteWhoseOutcomeIsUnknown() {
    var numbered = make(Effect.IDEMPOTENT);
    link.answer(0, UNKNOWN);
    scheduler.advance(Duration.ofMillis(200));

    link.answer(1, "{\"seq\":3}");
    scheduler.advance(Duration.ZERO);

    assertEquals(3, join(numbered).result().number("seq"));
  }

  @Test
  void shouldSendOnlyPriorityCallsWhileTheCircuitBreakerIsOpen() {
    for (int i = 0; i < 4; i++) {
      make(Effect.READ);
    }
    scheduler.advance(Duration.ofSeconds(6));
    int before = link.sent.size();

    var refused = make(Effect.READ);
    make(Lane.RESERVED, Effect.IDEMPOTENT);
    scheduler.advance(Duration.ZERO);

    failure(UnavailableException.class, refused);
    assertEquals(before + 1, link.sent.size());
  }

  private void openTheBreaker() {
    for (int i = 0; i < 4; i++) {
      make(Effect.READ);
    }
    scheduler.advance(Duration.ofSeconds(5));
    assertTrue(requester.isBreakerOpen(), "it did not open");
  }

  @Test
  void shouldCloseTheBreakerAfterThreeTrialCalls() {
    openTheBreaker();
    scheduler.advance(Duration.ofMillis(1900));
    failure(UnavailableException.class, madeLater());
    scheduler.advance(Duration.ofMillis(101));

    link.answerAll("{}");
    for (int i = 0; i < 3; i++) {
      assertTrue(join(madeLater()).error().isEmpty());
    }

    assertFalse(requester.isBreakerOpen());
    assertTrue(join(madeLater()).error().isEmpty());
  }

  @Test
  void shouldAllowAtMostThreeTrialCallsWhileHalfOpen() {
    openTheBreaker();
    scheduler.advance(Duration.ofMillis(2001));
    int before = link.sent.size();

    var probes = List.of(madeLater(), madeLater(), madeLater());
    failure(UnavailableException.class, madeLater());

    assertEquals(before + probes.size(), link.sent.size());
    scheduler.advance(Duration.ofSeconds(5));
    probes.forEach(probe -> failure(UnavailableException.class, probe));
    assertTrue(requester.isBreakerOpen(), "no answer should open it anew");
  }

  private CompletionStage<Reply> madeLater() {
    var outcome = make(Effect.READ);
    scheduler.advance(Duration.ZERO);
    return outcome;
  }

  @Test
  void shouldNotOpenTheCircuitBreakerOnPermissionViolations() {
    for (int i = 0; i < 8; i++) {
      var forbidden = make(Effect.READ);
      requester.serverError("Permissions Violation for Publish to \"subject\"");
      scheduler.advance(Duration.ZERO);
      failure(UnauthorisedException.class, forbidden);
    }

    assertFalse(requester.isBreakerOpen());
  }

  @Test
  void shouldExemptOnlyPriorityCallsFromTheInFlightLimit() {
    var small = requester(1);
    var message = new Transport.Outgoing("subject", Bytes.EMPTY);
    small.send(new Call("one", Lane.NORMAL, Effect.READ, left -> message));

    var two = small.send(new Call("two", Lane.NORMAL, Effect.READ, left -> message));
    small.send(new Call("renewal", Lane.RESERVED, Effect.IDEMPOTENT, left -> message));
    scheduler.advance(Duration.ZERO);

    failure(OverloadedException.class, two);
    assertEquals(2, link.sent.size());
  }

  @Test
  void shouldFailAtOnceOnAPermissionViolation() {
    var outcome = make(Effect.IDEMPOTENT);

    requester.serverError("Permissions Violation for Publish to \"subject\"");
    scheduler.advance(Duration.ZERO);

    failure(UnauthorisedException.class, outcome);
  }

  @Test
  void shouldFailPendingRequestsOnClose() {
    var write = make(Effect.IDEMPOTENT);
    var read = make(Effect.READ);

    requester.close();
    var late = make(Effect.READ);
    scheduler.advance(Duration.ZERO);

    failure(IndeterminateException.class, write);
    failure(UnavailableException.class, read);
    failure(UnavailableException.class, late);
  }

  @Test
  @Tag("G35")
  void shouldResendAnUnansweredWriteOnlyAfterReconnecting() {
    var outcome = write();
    scheduler.advance(Duration.ofSeconds(4));
    assertEquals(1, link.sent.size());

    requester.reconnected();
    scheduler.advance(Duration.ZERO);
    link.answer(1, "{\"seq\":7}");
    scheduler.advance(Duration.ZERO);

    assertEquals(7, join(outcome).result().number("seq"));
  }

  @Test
  @Tag("G35")
  void shouldStopRetryingAndReportOverloadWhenTooLittleTimeRemains() {
    link.answerAll("{\"error\":{\"code\":429,\"err_code\":10167,\"description\":\"busy\"}}");
    var outcome = write();

    scheduler.advance(Duration.ofMillis(2500));

    assertTrue(link.sent.size() > 1);
    failure(OverloadedException.class, outcome);
  }

  @Test
  @Tag("G35")
  void shouldRejectAQueuedWriteThatCannotFinishBeforeItsTimeout() {
    write();
    var queued = write();
    scheduler.advance(Duration.ofSeconds(3));

    link.answer(0, "{}");
    scheduler.advance(Duration.ZERO);

    failure(OverloadedException.class, queued);
    assertEquals(1, link.sent.size());
  }

  /** Sends a write that fills the connection's window. */
  @Test
  void shouldNotRetryARejectedWriteAfterANewerWriteToTheSameKey() {
    var overtaken = put(1, "a");
    var other = put(2, "b");
    var _ = put(3, "a");

    link.answer(0, BUSY);
    link.answer(1, BUSY);
    scheduler.advance(Duration.ofSeconds(1));

    failure(OverloadedException.class, overtaken);
    assertEquals(List.of("2 after 0", "3 after 2"), subjects().subList(3, 5));
    assertFalse(other.toCompletableFuture().isDone());
  }

  @Test
  @Tag("G51")
  void shouldResendARefusedWriteAndItsSuccessorsOnceTheEarlierOnesHaveFinished() {
    put(1, "a");
    put(2, "b");
    put(3, "c");
    link.answer(1, BUSY);
    put(4, "d");
    scheduler.advance(Duration.ofMillis(300));
    assertEquals(List.of("1 after 0", "2 after 1", "3 after 2"), subjects());

    link.answer(0, "{}");
    link.answer(2, BUSY);
    scheduler.advance(Duration.ofMillis(300));

    assertEquals(
        List.of("2 after 0", "3 after 2", "4 after 3"), subjects().subList(3, link.sent.size()));
  }

  @Test
  @Tag("G51")
  void shouldResendWritesInOrderAfterReconnecting() {
    for (int number = 1; number <= 20; number++) {
      put(number, "key" + number);
    }
    List<String> before = subjects();

    requester.reconnected();
    scheduler.advance(Duration.ZERO);

    assertEquals(before, subjects().subList(20, link.sent.size()));
  }

  @Test
  @Tag("G51")
  void shouldNotLetWritesThatAFullDiskRefusesStarveADelete() {
    var puts = new ArrayList<CompletionStage<Reply>>();
    var deletes = new ArrayList<CompletionStage<Reply>>();
    boolean broken = false;
    int answered = 0;
    for (int tick = 1; tick <= 900; tick++) {
      if (tick <= 200) {
        (tick % 7 == 0 ? deletes : puts).add(put(tick, "key" + tick));
      }
      for (int arrived = link.sent.size(); answered < arrived; answered++) {
        String subject = link.sent.get(answered).subject();
        boolean delete = Integer.parseInt(subject.substring(0, subject.indexOf(' '))) % 7 == 0;
        broken = !delete || (broken && !subject.endsWith(" after 0"));
        link.answer(answered, !delete ? FULL : broken ? PASSING : "{}");
      }
      scheduler.advance(Duration.ofMillis(10));
    }

    deletes.forEach(delete -> assertTrue(join(delete).error().isEmpty()));
    puts.forEach(put -> failure(UnavailableException.class, put));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "the disk has no space for the log to grow",
        "no space for a log segment of 16777216 bytes at log",
        "only 9 bytes are free at log, but the next log segment and snapshot need 99: free space"
      })
  @Tag("G15")
  void shouldReportAFullDiskWhenARetryIsUnansweredAtTheTimeout(String cause) {
    String message = timeOutAfter(PASSING.replace("no leader", "nothing was written: " + cause));

    assertTrue(message.contains("the write may have been applied"), message);
    assertTrue(message.contains("the disk has no space"), message);
    assertFalse(message.contains("nothing was written"), message);
  }

  @Test
  void shouldNotReportAFullDiskAfterAnotherRefusal() {
    String message = timeOutAfter(PASSING);

    assertFalse(message.contains("disk"), message);
  }

  /** Refuses a write, leaves its retry unanswered and returns the message of its failure. */
  private String timeOutAfter(String refusal) {
    var outcome = put(1, "a");
    link.answer(0, refusal);
    scheduler.advance(Duration.ofSeconds(6));
    return failure(IndeterminateException.class, outcome).getMessage();
  }

  private record Numbered(long number) implements Call.Link {
    @Override
    public Transport.Outgoing message(long millisLeft, long after) {
      return new Transport.Outgoing(number + " after " + after, Bytes.EMPTY);
    }
  }

  private CompletionStage<Reply> put(long number, String key) {
    return requester.send(
        new Call("put", Lane.NORMAL, Effect.IDEMPOTENT, new Numbered(number))
            .writing(1)
            .changing("b", List.of(Operation.Put.of(key, Bytes.EMPTY))));
  }

  private List<String> subjects() {
    return link.sent.stream().map(Transport.Outgoing::subject).toList();
  }

  private CompletionStage<Reply> write() {
    var message = new Transport.Outgoing("subject", Bytes.EMPTY);
    return requester.send(
        new Call("put", Lane.NORMAL, Effect.IDEMPOTENT, left -> message).writing(4 << 20));
  }
}
