package io.holdfast.net.server.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.logging.LogLimit;
import io.holdfast.net.internal.wire.ExtensionSubject;
import io.holdfast.net.server.internal.access.Identity;
import io.holdfast.net.server.internal.protocol.ClientFrame;
import io.holdfast.net.server.internal.protocol.Message;
import io.holdfast.net.server.internal.protocol.ServerFrame;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the server ends a silent connection, in virtual time. */
@Tag("G5")
@Tag("G51")
class KeepAliveTest {
  private static final long MEMORY_SECONDS = MessageId.Request.SHORTEST_MEMORY.toSeconds();
  private static final Duration DEFAULT_INTERVAL = Duration.ofMinutes(2);

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Connection connection = new Connection(1, channel, Long.MAX_VALUE, () -> {});

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 19, 20, 21, 119, 120, 500})
  void shouldEndASilentHoldfastClientWellBeforeItsWritesAreForgotten(int activeSeconds) {
    connect(DEFAULT_INTERVAL, ExtensionSubject.PREFIX + "INFO");
    for (int second = 0; second < activeSeconds; second++) {
      pass(1, false);
      publish(ExtensionSubject.PREFIX + "INFO");
    }

    long silence = secondsUntilClosed();

    assertTrue(silence >= MEMORY_SECONDS / 2, silence + " s");
    assertTrue(silence <= MEMORY_SECONDS * 2 / 3, silence + " s");
  }

  @Test
  void shouldKeepTheConfiguredIntervalForAPlainClient() {
    connect(DEFAULT_INTERVAL, "$JS.API.INFO");

    assertEquals(4 * DEFAULT_INTERVAL.toSeconds(), secondsUntilClosed());
  }

  @Test
  void shouldKeepAShorterConfiguredInterval() {
    connect(Duration.ofSeconds(1), ExtensionSubject.PREFIX + "INFO");

    assertEquals(4, secondsUntilClosed());
  }

  @Test
  void shouldKeepAnIdleClientThatAnswersPings() {
    connect(DEFAULT_INTERVAL, ExtensionSubject.PREFIX + "INFO");

    pass(3_600, true);

    assertFalse(connection.isClosed());
  }

  @Test
  void shouldNotCountTheTimeInWhichAClientIsThrottled() {
    connect(DEFAULT_INTERVAL, ExtensionSubject.PREFIX + "INFO");
    var write = new CompletableFuture<Void>();
    connection.input().track(Integer.MAX_VALUE, write);
    publish("key");

    pass(5 * MEMORY_SECONDS, false);
    assertFalse(connection.isClosed());

    write.complete(null);
    assertTrue(secondsUntilClosed() <= MEMORY_SECONDS * 2 / 3);
  }

  private void connect(Duration pingInterval, String firstSubject) {
    var router = new Router();
    router.register(
        new RequestService() {
          @Override
          public boolean handles(String subject) {
            return true;
          }

          @Override
          public void handle(Request request, Reply reply) {}
        });
    connection.identity(Identity.ANYONE);
    channel.freezeTime();
    channel
        .pipeline()
        .addLast(
            new SessionHandler(
                connection,
                new ClientSession(connection, router, 1, () -> {}),
                new KeepAlive(connection, pingInterval),
                LogLimit.oncePerSecond(System::nanoTime),
                Duration.ofSeconds(10),
                new PauseDetector(() -> 0),
                () -> {}));
    publish(firstSubject);
  }

  private void publish(String subject) {
    channel.writeInbound(new ClientFrame.Publish(Message.of(subject, Bytes.EMPTY), false));
  }

  private long secondsUntilClosed() {
    long seconds = 0;
    for (; !connection.isClosed() && seconds < 3_600; seconds++) {
      pass(1, false);
    }
    return seconds;
  }

  private void pass(long seconds, boolean answersPings) {
    for (long second = 0; second < seconds; second++) {
      channel.advanceTimeBy(1, TimeUnit.SECONDS);
      channel.runPendingTasks();
      channel.runPendingTasks(); // The flush that a timer has requested.
      for (Object sent; (sent = channel.readOutbound()) != null; ) {
        if (answersPings && sent instanceof ServerFrame.Ping) {
          channel.writeInbound(new ClientFrame.Pong());
        }
        ReferenceCountUtil.release(sent);
      }
    }
  }
}
