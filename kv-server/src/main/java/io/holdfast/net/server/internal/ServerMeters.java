package io.holdfast.net.server.internal;

import io.holdfast.kv.internal.MeterSet;
import io.holdfast.net.server.internal.protocol.ClientFrame;
import io.holdfast.net.server.internal.protocol.ServerFrame;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import java.util.Locale;
import java.util.function.Function;

/**
 * The Micrometer meters of a server. Adds two counting handlers to each client's pipeline, only if
 * metrics are enabled. Thread-safe.
 */
final class ServerMeters implements ServerListener {
  /** The values of the error counter's {@code kind} tag. */
  private enum ErrorKind {
    PROTOCOL,
    SUBJECT,
    PAYLOAD,
    LIMIT,
    STALE,
    SLOW,
    OTHER;

    static ErrorKind of(String text) {
      String detail = text.toLowerCase(Locale.ROOT);
      if (detail.contains("maximum payload")) {
        return PAYLOAD;
      }
      if (detail.contains("maximum")) {
        return LIMIT;
      }
      if (detail.contains("subject")) {
        return SUBJECT;
      }
      if (detail.contains("stale")) {
        return STALE;
      }
      return detail.contains("protocol") || detail.contains("control line") ? PROTOCOL : OTHER;
    }
  }

  private final MeterSet meters;
  private final Counter connected;
  private final Counter bytesIn;
  private final Counter bytesOut;
  private final Counter messagesIn;
  private final Counter messagesOut;
  private final Function<ErrorKind, Counter> errors;

  ServerMeters(MeterRegistry registry) {
    meters = new MeterSet(registry);
    connected =
        meters.in("connections").counter("holdfast.server.accepted", "Connections accepted");
    bytesIn = meters.in("bytes").counter("holdfast.server.received", "Received from clients");
    bytesOut = meters.in("bytes").counter("holdfast.server.sent", "Sent to clients");
    // The empty unit is part of the released Prometheus names, as a second underscore.
    messagesIn =
        meters.in("").counter("holdfast.server.messages.in", "Messages that clients published");
    messagesOut =
        meters.in("").counter("holdfast.server.messages.out", "Messages delivered to clients");
    String description = "Errors sent to clients and forced disconnects";
    errors =
        MeterSet.each(
            ErrorKind.values(),
            tag -> meters.counter("holdfast.server.errors", description, "kind", tag));
  }

  private void count(ErrorKind kind) {
    errors.apply(kind).increment();
  }

  @Override
  public void opened(Counts counts) {
    meters.gauge(
        "holdfast.server.connections", "Clients connected", counts.connections()::getAsInt);
    meters.gauge(
        "holdfast.server.subscriptions", "Client subscriptions", counts.subscriptions()::getAsInt);
    meters.gauge("holdfast.server.consumers", "Push consumers", counts.consumers()::getAsInt);
  }

  @Override
  public void accepted(ChannelPipeline pipeline, String session) {
    connected.increment();
    pipeline.addFirst("meter-bytes", new ByteMeter());
    pipeline.addBefore(session, "meter-frames", new FrameMeter());
  }

  @Override
  public void slowClient() {
    count(ErrorKind.SLOW);
  }

  @Override
  public void closed() {
    meters.removeGauges();
  }

  /** Counts received and sent bytes. */
  @Sharable
  private final class ByteMeter extends ChannelDuplexHandler {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      if (message instanceof ByteBuf bytes) {
        bytesIn.increment(bytes.readableBytes());
      }
      ctx.fireChannelRead(message);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the result is the caller's promise
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      if (message instanceof ByteBuf bytes) {
        bytesOut.increment(bytes.readableBytes());
      }
      ctx.write(message, promise);
    }
  }

  /** Counts messages and errors. */
  @Sharable
  private final class FrameMeter extends ChannelDuplexHandler {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      if (message instanceof ClientFrame.Publish) {
        messagesIn.increment();
      } else if (message instanceof ClientFrame.Violation violation && violation.text() == null) {
        count(ErrorKind.PROTOCOL);
      }
      ctx.fireChannelRead(message);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the result is the caller's promise
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      if (message instanceof ServerFrame.Deliver) {
        messagesOut.increment();
      } else if (message instanceof ServerFrame.Failure failure) {
        count(ErrorKind.of(failure.text()));
      }
      ctx.write(message, promise);
    }
  }
}
