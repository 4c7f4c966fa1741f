package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.WatchOptions;
import io.holdfast.net.internal.wire.ErrorCode;
import io.holdfast.net.remote.internal.ConnectedStore;
import io.holdfast.simulation.support.OneErrorScheduler;
import io.holdfast.testkit.simulation.ClientScheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An error strikes at each point of a call in turn. Every call ends, and later ones work. */
@Tag("extended")
class RemoteErrorTest {
  private static final String SUCCESS =
"""
{"v":1,"version":1,"committed":true,"incarnation":1,"first_revision":7,"operations":1,
"revision":7,"last_revision":7,"trace_floor":0,"entries":[]}\
""";
  private static final String TOO_LARGE =
      "{\"error\":{\"code\":400,\"err_code\":%d,\"description\":\"too large\"}}"
          .formatted(ErrorCode.REPLY_TOO_LARGE.number());

  private static final class Client {
    final VirtualScheduler time = new VirtualScheduler(1);
    final ClientScheduler process = time.client("client");
    final OneErrorScheduler scheduler = new OneErrorScheduler(process);
    final FakeTransport link = new FakeTransport();
    final List<CompletableFuture<?>> calls = new ArrayList<>();
    final Bucket bucket;

    Client(int maxInFlight) throws InterruptedException {
      link.answerAll(SUCCESS);
      var options =
          RemoteOptions.to("nats://fake:4222")
              .scheduler(scheduler)
              .maxInFlight(maxInFlight)
              .breaker(new RemoteOptions.BreakerOptions(2, 50, Duration.ofSeconds(2)))
              .build();
      bucket = ConnectedStore.over(link, options).bucket("b");
    }

    void call(Supplier<CompletionStage<?>> call) {
      OneErrorScheduler.contain(() -> calls.add(call.get().toCompletableFuture()));
    }

    CompletableFuture<Long> put() {
      return bucket.putAsync("key", Bytes.EMPTY).toCompletableFuture();
    }

    void pass(int seconds) {
      time.advance(Duration.ofSeconds(seconds));
    }
  }

  private static void failEachStep(Consumer<Client> scenario) throws InterruptedException {
    for (int step = 0; ; step++) {
      var client = new Client(2);
      client.scheduler.failAfter(step);
      scenario.accept(client);
      if (!client.scheduler.disarm()) {
        assertTrue(step > 5, "only " + step + " steps");
        return;
      }
      client.pass(60);
      assertTrue(client.calls.stream().allMatch(CompletableFuture::isDone), "hung at " + step);
      client.link.answerAll(SUCCESS);
      var later = List.of(client.put(), client.put());
      client.pass(1);
      for (var put : later) {
        assertEquals(7, put.exceptionally(failure -> -1L).getNow(0L), step + ": " + put);
      }
    }
  }

  @Test
  void shouldEndEveryRead() throws InterruptedException {
    failEachStep(client -> {
      client.call(() -> client.bucket.getAsync("key"));
      client.call(() -> client.bucket.keysAsync());
      client.pass(0);
    });
  }

  @Test
  void shouldEndAListingThatNeedsAConsumer() throws InterruptedException {
    failEachStep(client -> {
      client.link.answerAll(TOO_LARGE);
      client.call(() -> client.bucket.keysAsync());
      client.link.answerAll(SUCCESS);
      client.pass(6);
    });
  }

  @Test
  void shouldFailAWriteOnlyAsIndeterminateOnceItWasSent() throws InterruptedException {
    failEachStep(client -> {
      int before = client.link.sent.size();
      client.call(client::put);
      client.pass(25);
      if (client.link.sent.size() > before) {
        for (var put : client.calls) {
          assertTrue(
              put.handle((revision, failure) ->
                      failure == null || failure instanceof IndeterminateException)
                  .getNow(false),
              put::toString);
        }
      }
    });
  }

  @Test
  void shouldKeepWritesInOrderAfterAPause() throws InterruptedException {
    for (int steps = 0; steps < 20; steps++) {
      var client = new Client(10);
      client.scheduler.failAfter(Integer.MAX_VALUE);
      client.link.connected = false;
      var _ =
          client.bucket.watch(
              WatchOptions.all().from(new WatchOptions.Start.Updates()), entry -> {});
      client.call(() -> client.bucket.putAsync("first", Bytes.EMPTY));
      client.pass(2);
      client.process.pause();
      client.pass(120);
      client.link.connected = true;
      client.process.resume();
      for (int i = 0; i < steps; i++) {
        client.time.step();
      }
      client.call(() -> client.bucket.putAsync("second", Bytes.EMPTY));
      client.pass(1);

      String sent =
          client.link.sent.stream().map(each -> each.payload().utf8()).toList().toString();
      int first = sent.indexOf("first");
      assertTrue(first >= 0 && first < sent.indexOf("second"), steps + ": " + sent);
    }
  }

  @Test
  void shouldCloseTheBreakerAgain() throws InterruptedException {
    failEachStep(client -> {
      for (boolean connected : List.of(false, true)) {
        client.link.connected = connected;
        client.call(() -> client.bucket.getAsync("key"));
        client.call(() -> client.bucket.getAsync("key"));
        client.pass(8);
      }
    });
  }
}
