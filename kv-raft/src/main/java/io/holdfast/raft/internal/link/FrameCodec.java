package io.holdfast.raft.internal.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.MessageToByteEncoder;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The Netty frame encoder and decoder of a peer connection. */
final class FrameCodec {
  /** The maximum number of flushes to coalesce. */
  private static final int MAX_COALESCED_FLUSHES = 64;

  private FrameCodec() {}

  /** Adds the handlers; a frame of more than {@code mostFrameBytes} is malformed. */
  static void addTo(ChannelPipeline pipeline, int mostFrameBytes) {
    pipeline.addLast(
        new FlushConsolidationHandler(MAX_COALESCED_FLUSHES, false),
        new Decoder(mostFrameBytes),
        new Encoder());
  }

  private static final class Decoder extends LengthFieldBasedFrameDecoder {
    Decoder(int mostFrameBytes) {
      super(mostFrameBytes, 0, FrameFormat.LENGTH_BYTES, 0, FrameFormat.LENGTH_BYTES);
    }

    @Override
    protected @Nullable Object decode(ChannelHandlerContext ctx, ByteBuf in) throws Exception {
      ByteBuf frame = (ByteBuf) super.decode(ctx, in);
      if (frame == null) {
        return null;
      }
      try {
        return FrameFormat.read(frame);
      } finally {
        frame.release();
      }
    }
  }

  private static final class Encoder extends MessageToByteEncoder<LinkFrame> {
    Encoder() {
      super(LinkFrame.class);
    }

    @Override
    protected ByteBuf allocateBuffer(ChannelHandlerContext ctx, LinkFrame frame, boolean direct) {
      return ctx.alloc().ioBuffer(FrameFormat.sizeBound(frame));
    }

    @Override
    protected void encode(ChannelHandlerContext ctx, LinkFrame frame, ByteBuf out)
        throws IOException {
      FrameFormat.write(frame, out);
    }
  }
}
