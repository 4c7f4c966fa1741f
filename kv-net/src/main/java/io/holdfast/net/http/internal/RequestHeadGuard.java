package io.holdfast.net.http.internal;

import io.holdfast.net.http.Answer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Passes one request head to Netty's HTTP codec and discards all later input (guarantees G35, G37).
 * Unlike the codec, it limits the head's total size, and rejects binary input and irregular
 * whitespace immediately. A rejection is passed on as an {@link Answer}.
 */
public final class RequestHeadGuard extends ByteToMessageDecoder {
  /**
   * The maximum size of the request line and headers together. Browsers send the cookies of every
   * application on the same host, whatever its port.
   */
  public static final int MAX_BYTES = 64 * 1024;

  private static final int CRLF_CRLF = 0x0d0a0d0a;

  private int scanned;
  private int lastFourBytes;
  private boolean inHeaders;
  private boolean done;

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    while (!done && scanned < in.readableBytes()) {
      int next = in.getUnsignedByte(in.readerIndex() + scanned);
      boolean allowed = isAllowed(next, lastFourBytes & 0xff);
      scanned++;
      lastFourBytes = (lastFourBytes << 8) | next;
      inHeaders |= next == '\n';
      if (!allowed) {
        out.add(Answer.text(400, "malformed request: expected HTTP/1.1 without TLS"));
      } else if (lastFourBytes == CRLF_CRLF) {
        out.add(in.readRetainedSlice(scanned));
      } else if (scanned == MAX_BYTES) {
        out.add(
            Answer.text(
                431,
                "the request exceeds " + MAX_BYTES + " bytes: clear the cookies for this host"));
      }
      done = !out.isEmpty();
    }
    if (done) {
      in.skipBytes(in.readableBytes());
    }
  }

  private boolean isAllowed(int next, int previous) {
    if (scanned == 0) {
      return next >= 'A' && next <= 'Z';
    }
    if (previous == '\r' || next == '\n') {
      return previous == '\r' && next == '\n';
    }
    if (next == ' ' || next == '\t') {
      return inHeaders ? previous != '\n' : next == ' ' && previous != ' ';
    }
    return next == '\r' || (next > ' ' && next < 0x7f) || (inHeaders && next > 0x7f);
  }
}
