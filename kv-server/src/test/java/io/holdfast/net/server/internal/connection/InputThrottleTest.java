package io.holdfast.net.server.internal.connection;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G35")
class InputThrottleTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final InputThrottle input = new InputThrottle(channel, Runnable::run);

  @Test
  void shouldPauseWhileTooManyWritesAreUnfinished() {
    var write = new CompletableFuture<String>();
    for (int i = 0; i < 2_048; i++) {
      assertTrue(channel.config().isAutoRead());
      write = new CompletableFuture<>();
      input.track(10, write);
      input.afterFrame();
    }
    assertFalse(channel.config().isAutoRead());

    write.complete("written");

    assertTrue(channel.config().isAutoRead());
  }

  @Test
  void shouldResumeReadingForOneFrameWhileOutputIsBackedUp() {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    input.resumeIfPossible();
    assertTrue(channel.config().isAutoRead());

    input.afterFrame();

    assertFalse(channel.config().isAutoRead());
  }
}
