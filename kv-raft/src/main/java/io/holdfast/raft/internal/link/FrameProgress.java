package io.holdfast.raft.internal.link;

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

  /** Keeps a fast start from excusing a later trickle. */
  private static final long MAX_LEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private boolean begun;
  private long movingUntil;

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (message instanceof ByteBuf part) {
      long now = System.nanoTime();
      long lead = begun ? movingUntil - now : 0;
      lead += TimeUnit.SECONDS.toNanos(part.readableBytes()) / MIN_BYTES_PER_SECOND;
      movingUntil = now + Math.min(lead, MAX_LEAD_NANOS);
      begun = true;
    }
    ctx.fireChannelRead(message);
  }

  void frameCompleted() {
    begun = false;
  }

  /** Returns whether a frame has begun and keeps the minimum rate. */
  boolean isMoving() {
    return begun && System.nanoTime() - movingUntil <= 0;
  }
}
