package io.holdfast.net.server.internal.connection;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.logging.LogLimit;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.User;
import io.holdfast.net.server.internal.access.Gate;
import io.holdfast.net.server.internal.access.Login;
import io.holdfast.net.server.internal.protocol.ClientFrame;
import io.holdfast.testkit.Eventually;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What happens on a connection between its login and the answer. */
@Tag("G38")
@Timeout(60)
class AuthenticationHandlerTest {
  private static final String HASHED =
      "$2a$04$abcdefghijklmnopqrstuujydOTSfIH/d5oUHpsygqV5X9xJLQc6e";
  private static final AccessRules USERS =
      AccessRules.ofUsers(List.of(User.withPassword("hashed", HASHED, Permissions.ALL)));

  /** Otherwise the server would buffer unlimited input while it checks a password. */
  @Test
  void shouldPauseReadingWhileALoginIsVerified() throws Exception {
    var goOn = new CountDownLatch(1);
    try (var gate = new Gate(USERS)) {
      occupy(gate, goOn);
      var channel = new EmbeddedChannel();
      channel
          .pipeline()
          .addLast(
              new AuthenticationHandler(
                  new Connection(1, channel, Long.MAX_VALUE, () -> {}),
                  gate,
                  "nonce-of-15-abc",
                  InetAddress.getLoopbackAddress(),
                  LogLimit.oncePerSecond(System::nanoTime),
                  Duration.ofSeconds(30)));
      assertTrue(channel.config().isAutoRead());

      channel.writeInbound(
          new ClientFrame.Connect(Bytes.utf8("{\"user\":\"hashed\",\"pass\":\"correct horse\"}")),
          new ClientFrame.Ping());

      assertFalse(channel.config().isAutoRead(), "reading continued during the check");
      assertTrue(channel.inboundMessages().isEmpty(), "a frame went on before the answer");

      goOn.countDown();
      // An embedded channel is not thread-safe, so wait until every thread has finished its check.
      var again = new CountDownLatch(1);
      occupy(gate, again);
      again.countDown();
      Eventually.until(
          Duration.ofSeconds(30),
          "reading resumes",
          () -> {
            channel.runPendingTasks();
            return channel.config().isAutoRead();
          });
      assertTrue(channel.inboundMessages().contains(new ClientFrame.Ping()));
    } finally {
      goOn.countDown();
    }
  }

  /** Occupies every thread of the gate, each with a check for a different address. */
  private static void occupy(Gate gate, CountDownLatch goOn)
      throws UnknownHostException, InterruptedException {
    int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    var busy = new CountDownLatch(threads);
    for (int i = 1; i <= threads; i++) {
      var from = InetAddress.getByAddress(new byte[] {127, 0, 1, (byte) i});
      // Logins with one password would share a check.
      String password = UUID.randomUUID().toString();
      var login =
          new Login("hashed", password, "", "", "", false, "nonce-of-15-abc", from, List.of());
      gate.check(
          login,
          () -> {
            busy.countDown();
            awaitQuietly(goOn);
            return false;
          },
          verdict -> {});
    }
    assertTrue(busy.await(30, TimeUnit.SECONDS), "a thread for each check");
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }
}
