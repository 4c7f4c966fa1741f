package io.holdfast.net.server.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

  private static final Pattern CHUNKED =
      Pattern.compile("(?i)\r\ntransfer-encoding:[ \t]*chunked[ \t]*(?=\r\n)");
  private static final String LAST_CHUNK = "0\r\n\r\n";

  private int scanned;
  private int lastFourBytes;
  private boolean inHeaders;
  private boolean done;

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    while (!done && lastFourBytes != CRLF_CRLF && scanned < in.readableBytes()) {
      int next = in.getUnsignedByte(in.readerIndex() + scanned);
      boolean allowed = isAllowed(next, lastFourBytes & 0xff);
      scanned++;
      lastFourBytes = (lastFourBytes << 8) | next;
      inHeaders |= next == '\n';
      if (!allowed) {
        out.add(Answer.text(400, "malformed request: expected HTTP/1.1 without TLS"));
      } else if (lastFourBytes != CRLF_CRLF && scanned == MAX_BYTES) {
        out.add(
            Answer.text(
                431,
                "the request exceeds " + MAX_BYTES + " bytes: clear the cookies for this host"));
      }
      done = !out.isEmpty();
    }
    if (!done && lastFourBytes == CRLF_CRLF) {
      passHead(in, out);
      done = !out.isEmpty();
    }
    if (done) {
      in.skipBytes(in.readableBytes());
    }
  }

  /**
   * Passes on an empty chunked body as none, because some libraries send a bare {@code POST} so.
   * Adds nothing while a chunked body may still turn out to be empty.
   */
  private void passHead(ByteBuf in, List<Object> out) {
    int length = Math.min(in.readableBytes(), scanned + LAST_CHUNK.length());
    String text = in.toString(in.readerIndex(), length, StandardCharsets.ISO_8859_1);
    Matcher chunked = CHUNKED.matcher(text.substring(0, scanned));
    String body = text.substring(scanned);
    if (chunked.find() && LAST_CHUNK.startsWith(body)) {
      if (body.equals(LAST_CHUNK)) {
        out.add(Unpooled.copiedBuffer(chunked.replaceFirst(""), StandardCharsets.ISO_8859_1));
      }
      return;
    }
    out.add(in.readRetainedSlice(scanned));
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
