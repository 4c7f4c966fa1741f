package io.holdfast.net.remote.internal.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.net.remote.FakeTransport;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a client that may have been restored from an image replaces its request ID. */
@Tag("G5")
@Tag("G51")
class RequestIdTest {
  private final VirtualScheduler time = new VirtualScheduler(1);
  private int drawn;
  private final RequestNumbers numbers = new RequestNumbers(time.clock(), () -> "id" + ++drawn);

  @ParameterizedTest
  @ValueSource(ints = {3, -3, 3600})
  void shouldDrawOneIdAfterAJumpAndContinueTheNumbers(int seconds) {
    write();
    jump(seconds);

    assertEquals(new MessageId.Request("id2", 2, 2), write());
    assertEquals(new MessageId.Request("id2", 3, 3), write());
  }

  @Test
  void shouldDrawNoIdForOrdinaryWrites() {
    write();
    time.advance(Duration.ofDays(1));
    write();
    jump(1);
    write();

    assertEquals(1, drawn);
  }

  @Test
  void shouldKeepTheIdUntilNoWriteIsOpen() {
    var open = numbers.next();
    jump(3600);

    assertEquals(open.client(), write().client());
    numbers.settle(open);
    assertNotEquals(open.client(), write().client());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100_000})
  void shouldKeepTheIdAfterAnUnknownOutcomeButNotAfterARefusal(int bytes) {
    failPut(bytes, new UnavailableException("refused"));
    jump(3600);
    assertEquals("id2", write().client());

    failPut(bytes, new IndeterminateException("no answer"));
    write();
    jump(3600);
    assertEquals("id2", write().client());
  }

  private void failPut(int bytes, RuntimeException failure) {
    var writes =
        new HoldfastWrites(
            call -> CompletableFuture.failedFuture(failure),
            new FakeTransport(),
            numbers,
            Duration.ofSeconds(5));
    var _ = writes.write("B", Operation.Put.of("k", Bytes.wrap(new byte[bytes])), null);
  }

  private MessageId.Request write() {
    var request = numbers.next();
    numbers.settle(request);
    return request;
  }

  private void jump(int seconds) {
    time.setWallTime(time.clock().wallTime().plusSeconds(seconds));
  }
}
