package io.holdfast.net.server.internal.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("G39")
@Timeout(60)
class LoginExecutorTest {
  private static InetAddress address(int last) throws UnknownHostException {
    return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
  }

  /** The pool's only thread waits for {@code gate}. */
  private static void occupy(LoginExecutor checks, CountDownLatch gate) throws Exception {
    var busy = new CountDownLatch(1);
    checks.offer(
        address(100),
        () -> {
          busy.countDown();
          awaitQuietly(gate);
        });
    assertTrue(busy.await(20, TimeUnit.SECONDS));
  }

  private static void awaitQuietly(CountDownLatch gate) {
    try {
      gate.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void shouldScheduleLoginsFairlyAcrossClientAddresses() throws Exception {
    List<String> order = new CopyOnWriteArrayList<>();
    var gate = new CountDownLatch(1);
    try (var checks = new LoginExecutor(1, Duration.ZERO, Duration.ofDays(1))) {
      occupy(checks, gate);
      for (int i = 0; i < 20; i++) {
        checks.offer(address(1), () -> order.add("flood"));
      }
      checks.offer(address(2), () -> order.add("good"));
      var last = new CompletableFuture<Void>();
      checks.offer(address(1), () -> last.complete(null));
      gate.countDown();
      last.orTimeout(20, TimeUnit.SECONDS).join();

      assertTrue(order.indexOf("good") <= 3, order.toString());
      assertEquals(21, order.size());
    }
  }

  @Test
  void shouldRejectTooManyLoginsFromOneAddress() throws Exception {
    var gate = new CountDownLatch(1);
    try (var checks = new LoginExecutor(1, Duration.ZERO, Duration.ofDays(1))) {
      occupy(checks, gate);
      for (int i = 0; i < LoginExecutor.MAX_PER_ADDRESS; i++) {
        assertTrue(checks.offer(address(1), () -> {}));
      }

      assertFalse(checks.offer(address(1), () -> {}));
      assertTrue(checks.offer(address(2), () -> {}));
      gate.countDown();
    }
  }

  @Test
  @Tag("G35")
  void shouldRejectALoginThatWouldQueueForMoreThanTwoSeconds() throws Exception {
    var gate = new CountDownLatch(1);
    try (var checks = new LoginExecutor(1, Duration.ofMillis(100), Duration.ofSeconds(2))) {
      occupy(checks, gate);

      for (int ahead = 0; ahead <= 20; ahead++) {
        assertTrue(checks.offer(address(1), () -> {}));
      }

      assertFalse(checks.offer(address(1), () -> {}));
      assertTrue(checks.offer(address(2), () -> {}), "another address has its own turn");
      gate.countDown();
    }
  }
}
