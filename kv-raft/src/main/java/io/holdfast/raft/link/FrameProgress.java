package io.holdfast.raft.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;

/**
 * Measures how fast an incomplete frame arrives. It is the first handler of its pipeline, because
 * TLS holds back incomplete records. Confined to the event loop.
 */
final class FrameProgress extends ChannelInboundHandlerAdapter {
  /**
   * A quarter of 1 Mbit/s, since transfers can share a link. A slower connection counts as silent,
   * because its replacement may get a better route.
   */
  private static final long MIN_BYTES_PER_SECOND = 31_250;

  private long bytes;
  private long startNanos;

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (message instanceof ByteBuf part) {
      if (bytes == 0) {
        startNanos = System.nanoTime();
      }
      bytes += part.readableBytes();
    }
    ctx.fireChannelRead(message);
  }

  void frameCompleted() {
    bytes = 0;
  }

  /** Returns whether a frame has begun and has kept the minimum rate on average. */
  boolean isMoving() {
    return bytes > 0
        && System.nanoTime() - startNanos <= TimeUnit.SECONDS.toNanos(bytes) / MIN_BYTES_PER_SECOND;
  }
}
