package io.holdfast.net.server;

import io.holdfast.net.protocol.ClientFrame;
import io.holdfast.net.protocol.ServerFrame;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;
import java.util.function.ToDoubleFunction;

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

    String tag() {
      return name().toLowerCase(Locale.ROOT);
    }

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

  private final MeterRegistry registry;
  private final Counter connected;
  private final Counter bytesIn;
  private final Counter bytesOut;
  private final Counter messagesIn;
  private final Counter messagesOut;
  private final Map<ErrorKind, Counter> errors = new EnumMap<>(ErrorKind.class);
  private final List<Meter> gauges = new CopyOnWriteArrayList<>();

  ServerMeters(MeterRegistry registry) {
    this.registry = registry;
    connected = counter("holdfast.server.accepted", "Connections accepted", "connections");
    bytesIn = counter("holdfast.server.received", "Received from clients", "bytes");
    bytesOut = counter("holdfast.server.sent", "Sent to clients", "bytes");
    messagesIn = counter("holdfast.server.messages.in", "Messages that clients published", "");
    messagesOut = counter("holdfast.server.messages.out", "Messages delivered to clients", "");
    for (ErrorKind kind : ErrorKind.values()) {
      errors.put(
          kind,
          Counter.builder("holdfast.server.errors")
              .description("Errors sent to clients and forced disconnects")
              .tag("kind", kind.tag())
              .register(registry));
    }
  }

  private Counter counter(String name, String description, String unit) {
    return Counter.builder(name).description(description).baseUnit(unit).register(registry);
  }

  private void count(ErrorKind kind) {
    Counter counter = errors.get(kind);
    if (counter != null) {
      counter.increment();
    }
  }

  @Override
  public void opened(Counts counts) {
    gauge(
        "holdfast.server.connections", "Clients connected", counts, each -> of(each.connections()));
    gauge(
        "holdfast.server.subscriptions",
        "Client subscriptions",
        counts,
        each -> of(each.subscriptions()));
    gauge("holdfast.server.consumers", "Push consumers", counts, each -> of(each.consumers()));
  }

  private static double of(IntSupplier count) {
    return count.getAsInt();
  }

  private void gauge(
      String name, String description, Counts counts, ToDoubleFunction<Counts> reading) {
    // Nothing else references the counts, so a weak reference would be cleared.
    gauges.add(
        Gauge.builder(name, counts, reading)
            .description(description)
            .strongReference(true)
            .register(registry));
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
    gauges.forEach(registry::remove);
    gauges.clear();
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
