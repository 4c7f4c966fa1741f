package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result.Committed;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.net.remote.internal.ConnectedStore;
import io.holdfast.net.remote.internal.connection.ReconnectingTransport;
import io.holdfast.simulation.support.FaultProxy;
import io.holdfast.simulation.support.FaultProxy.Replies;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Writes whose answer is lost happen once, and their outcome is that of the first time (guarantee
 * G5).
 */
@Tag("G5")
@Tag("G6")
@Timeout(60)
@Tag("extended")
class LostAnswerTest {
  /** The steps take a tenth of a second. The rest allows for a busy machine. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private RemoteFixture served;
  private FaultProxy proxy;
  private KeyValueStore store;
  private Bucket bucket;

  @BeforeEach
  void open() throws InterruptedException {
    served = new RemoteFixture();
    proxy = new FaultProxy(served.port());
    store = RemoteStore.connect(RemoteFixture.optionsFor(proxy.url()).build());
    bucket = store.createBucket(BucketConfig.builder("B").history(10).build());
  }

  @AfterEach
  void close() {
    store.close();
    proxy.close();
    served.close();
  }

  /**
   * Loses the answer to what {@code call} sends, lets the next ones pass, and waits for the
   * outcome.
   */
  private <T> T withLostAnswer(Supplier<CompletionStage<T>> call) throws InterruptedException {
    proxy.replies(Replies.CUT);
    CompletionStage<T> outcome = call.get();
    proxy.awaitAffected();
    proxy.replies(Replies.PASS);
    return Waiting.on(outcome);
  }

  @Test
  void shouldApplyAPutOnceWhenTheReplyIsLost() throws InterruptedException {
    long revision =
        withLostAnswer(() -> bucket.putAsync("k", Bytes.utf8("v"), WriteOptions.DEFAULT));

    assertEquals(1, revision);
    assertEquals(1, served.local().bucket("B").status().lastRevision());
  }

  @Test
  void shouldWriteALargeValueOnceWhenTheReplyIsLost() throws InterruptedException {
    Bytes large = Bytes.wrap(new byte[200_000]);

    long revision = withLostAnswer(() -> bucket.createAsync("k", large, WriteOptions.DEFAULT));

    assertEquals(1, revision);
    assertEquals(1, served.local().bucket("B").status().lastRevision());
  }

  @Test
  void shouldReportACreateAsSuccessfulWhenTheFirstReplyIsLost() throws InterruptedException {
    long revision =
        withLostAnswer(() -> bucket.createAsync("k", Bytes.utf8("v"), WriteOptions.DEFAULT));

    assertEquals(1, revision);
  }

  @Test
  void shouldApplyAnUpdateOnceWhenTheReplyIsLost() throws InterruptedException {
    long first = bucket.put("k", "1");

    long second =
        withLostAnswer(() -> bucket.updateAsync("k", Bytes.utf8("2"), first, WriteOptions.DEFAULT));

    assertEquals(first + 1, second);
    assertEquals(2, served.local().bucket("B").status().lastRevision());
  }

  @Test
  void shouldApplyADeleteOnceWhenTheReplyIsLost() throws InterruptedException {
    long first = bucket.put("k", "1");

    assertEquals(first + 1, withLostAnswer(() -> bucket.deleteAsync("k", first)));
    assertEquals(2, served.local().bucket("B").status().lastRevision());
  }

  @Test
  void shouldCommitATransactionOnceWhenTheReplyIsLost() throws InterruptedException {
    var both =
        Transaction.when(new Condition.KeyAbsent("a"))
            .then(Operation.Put.of("a", Bytes.utf8("1")))
            .then(Operation.Put.of("b", Bytes.utf8("2")))
            .build();

    var result = withLostAnswer(() -> bucket.commitAsync(both));

    assertEquals(1, assertInstanceOf(Committed.class, result).firstRevision());
    assertEquals(2, served.local().bucket("B").status().lastRevision());
  }

  @Test
  void shouldRepeatTheOriginalRejectionOnRetry() throws InterruptedException {
    bucket.put("k", "1");
    proxy.replies(Replies.CUT);
    CompletionStage<Long> create = bucket.createAsync("k", Bytes.utf8("2"), WriteOptions.DEFAULT);
    proxy.awaitAffected();
    // If the retry were evaluated again, it would find the key absent and create it.
    served.local().bucket("B").delete("k");
    proxy.replies(Replies.PASS);

    assertThrows(AlreadyExistsException.class, () -> Waiting.on(create));
    assertTrue(served.local().bucket("B").get("k").isEmpty());
  }

  @Test
  void shouldReportAnUnknownOutcomeOnTimeout() throws InterruptedException {
    long first = bucket.put("k", "1");
    try (var impatient = connectFor(Duration.ofMillis(700))) {
      Bucket same = impatient.bucket("B");
      proxy.replies(Replies.LOSE);

      assertThrows(IndeterminateException.class, () -> same.update("k", Bytes.utf8("2"), first));
      assertThrows(UnavailableException.class, () -> same.get("k"));
      proxy.replies(Replies.PASS);
    }
    assertEquals(first + 1, served.local().bucket("B").get("k").orElseThrow().revision());
  }

  /** A late second request would delete what another has created by then. */
  @ParameterizedTest
  @EnumSource(names = {"LOSE", "CUT"})
  void shouldDeleteABucketAtMostOnce(Replies treatment) throws InterruptedException {
    try (var impatient = connectFor(Duration.ofMillis(700))) {
      proxy.replies(treatment);
      CompletionStage<Boolean> delete = impatient.deleteBucketAsync("B");
      proxy.awaitAffected();
      served.local().createBucket(BucketConfig.builder("B").history(10).build()).put("k", "v");
      proxy.replies(Replies.PASS);

      assertThrows(IndeterminateException.class, () -> Waiting.on(delete));
      assertTrue(served.local().bucket("B").get("k").isPresent());
    }
  }

  /** A late second request would undo what another has changed by then. */
  @ParameterizedTest
  @EnumSource(names = {"LOSE", "CUT"})
  void shouldUpdateABucketAtMostOnce(Replies treatment) throws InterruptedException {
    var options =
        RemoteFixture.optionsFor(proxy.url()).requestTimeout(Duration.ofMillis(700)).build();
    var link =
        new InterceptingTransport(ReconnectingTransport.connect(RemoteOptions.settingsOf(options)));
    try (var impatient = ConnectedStore.over(link, options)) {
      var sending = new CountDownLatch(1);
      link.beforeNext(
          "$JS.API.STREAM.UPDATE.",
          () -> {
            proxy.replies(treatment);
            sending.countDown();
          });
      CompletionStage<?> update =
          impatient.updateBucketAsync(BucketConfig.builder("B").history(20).build());
      sending.await();
      proxy.awaitAffected();
      served.local().updateBucket(BucketConfig.builder("B").history(30).build());
      proxy.replies(Replies.PASS);

      assertThrows(IndeterminateException.class, () -> Waiting.on(update));
      assertEquals(30, served.local().bucket("B").status().config().history());
    }
  }

  @Test
  void shouldReportUnavailableWhenTheServerIsDown() throws Exception {
    try (var impatient = connectFor(Duration.ofMillis(500))) {
      Bucket same = impatient.bucket("B");
      proxy.partition();
      awaitAway(same);

      var failure = assertThrows(UnavailableException.class, () -> same.put("k", "2"));

      assertTrue(failure.toString().contains(proxy.url()), failure::toString);
      proxy.heal();
      awaitBack(same);
      same.put("k", "3");
    }
    assertEquals(1, served.local().bucket("B").status().lastRevision());
  }

  @Test
  void shouldRejectASecondUpdateWithTheSameExpectedRevision() throws InterruptedException {
    long first = bucket.put("k", "1");
    bucket.update("k", Bytes.utf8("2"), first);

    assertThrows(WrongRevisionException.class, () -> bucket.update("k", Bytes.utf8("3"), first));
  }

  private KeyValueStore connectFor(Duration requestTimeout) throws InterruptedException {
    return RemoteStore.connect(
        RemoteFixture.optionsFor(proxy.url())
            .requestTimeout(requestTimeout)
            .attemptTimeout(Duration.ofMillis(200))
            .build());
  }

  /** A read changes nothing, and shows when the client has noticed. */
  private static void awaitAway(Bucket bucket) throws Exception {
    Eventually.until(TIMEOUT, "a client that has lost its server", () -> !answers(bucket));
  }

  private static void awaitBack(Bucket bucket) throws Exception {
    Eventually.until(TIMEOUT, "a client that is back", () -> answers(bucket));
  }

  private static boolean answers(Bucket bucket) throws InterruptedException {
    try {
      bucket.get("k");
      return true;
    } catch (UnavailableException away) {
      return false;
    }
  }
}
