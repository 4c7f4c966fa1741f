package io.holdfast.net.server.internal.connection;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Detects a client that stops reading its backlog. Installed only while there is a backlog, because
 * it intercepts every write. Confined to the event loop.
 */
final class WriteDeadlineHandler extends IdleStateHandler {
  private static final String NAME = "stalled-writes";

  private final Runnable whenStalled;

  private WriteDeadlineHandler(Duration limit, Runnable whenStalled) {
    super(true, 0, limit.toMillis(), 0, TimeUnit.MILLISECONDS);
    this.whenStalled = whenStalled;
  }

  /** Adds the handler if it is absent. */
  static void install(ChannelPipeline pipeline, Duration limit, Runnable whenStalled) {
    if (pipeline.get(NAME) == null) {
      pipeline.addFirst(NAME, new WriteDeadlineHandler(limit, whenStalled));
    }
  }

  /** Removes the handler if it is present. */
  static void uninstall(ChannelPipeline pipeline) {
    if (pipeline.get(NAME) != null) {
      pipeline.remove(NAME);
    }
  }

  @Override
  protected void channelIdle(ChannelHandlerContext ctx, IdleStateEvent event) {
    if (event.state() == IdleState.WRITER_IDLE) {
      whenStalled.run();
    }
  }
}
