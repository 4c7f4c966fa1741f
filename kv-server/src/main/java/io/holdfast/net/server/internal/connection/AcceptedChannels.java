package io.holdfast.net.server.internal.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;

/**
 * Tracks a listener's open connections, so that the server can close them itself. Netty's event
 * loop leaves its channels open if a shutdown without a quiet period begins while it runs tasks.
 */
public final class AcceptedChannels extends ChannelInboundHandlerAdapter {
  private final ChannelGroup open;

  public AcceptedChannels(EventExecutor executor) {
    this.open = new DefaultChannelGroup(executor);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    open.add((Channel) accepted);
    context.fireChannelRead(accepted);
  }

  /** Closes every connection. The listener must be closed first. */
  public Future<Void> closeAll() {
    return open.close();
  }
}
