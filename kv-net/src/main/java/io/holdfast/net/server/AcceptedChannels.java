package io.holdfast.net.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;

/**
 * Tracks a listener's open connections, so that the server can close them itself. An event loop
 * that shuts down without a quiet period can end and leave its channels open.
 */
final class AcceptedChannels extends ChannelInboundHandlerAdapter {
  private final ChannelGroup open;

  AcceptedChannels(EventExecutor executor) {
    this.open = new DefaultChannelGroup(executor);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    open.add((Channel) accepted);
    context.fireChannelRead(accepted);
  }

  /** Closes every connection. The listener must be closed first. */
  Future<Void> closeAll() {
    return open.close();
  }
}
