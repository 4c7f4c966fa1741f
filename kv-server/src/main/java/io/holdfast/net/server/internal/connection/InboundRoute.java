package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.server.internal.protocol.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the batches of one other node and holds its subscriptions and claims. Confined to the
 * routes' event loop, except for {@link #claims} and {@link #isOpen}.
 */
final class InboundRoute {
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

  final Set<String> claims = ConcurrentHashMap.newKeySet();
  private final String peer;
  private final Router router;
  private final Map<Long, Subscription> local;
  private final OutboundRoute back;
  private final Routes.Handler handler;
  private final Map<Long, Subscription> subscriptions = new HashMap<>();
  private final Set<Subscription> backlogged = new HashSet<>();
  private volatile boolean open;
  private long sequence;
  private long receivedNanos;

  InboundRoute(
      String peer,
      Router router,
      Map<Long, Subscription> local,
      OutboundRoute back,
      Routes.Handler handler) {
    this.peer = peer;
    this.router = router;
    this.local = local;
    this.back = back;
    this.handler = handler;
  }

  boolean isOpen() {
    return open;
  }

  /** Applies a batch and returns the response. Fails after a gap, which makes the sender reopen. */
  byte[] receive(boolean opening, BinaryReader in) {
    long number = in.fixed64();
    if (opening) {
      close();
      open = true;
    } else if (!open || number != sequence + 1) {
      throw new UnavailableException("the route from node " + peer + " must be reopened");
    }
    sequence = number;
    receivedNanos = System.nanoTime();
    while (in.remaining() > 0) {
      apply(in);
    }
    backlogged.removeIf(subscription -> subscription.connection().isWritable());
    var out = new BinaryWriter(16);
    out.list(backlogged, subscription -> out.fixed64(subscription.id()));
    return out.toArray();
  }

  private void apply(BinaryReader in) {
    int operation = in.u8();
    switch (operation) {
      case RouteCodec.SUBSCRIBE -> {
        long id = in.fixed64();
        Subscription subscription = RouteCodec.subscription(in, back.new Subscriber(id));
        if (subscriptions.putIfAbsent(id, subscription) == null) {
          router.index(subscription);
        }
      }
      case RouteCodec.UNSUBSCRIBE ->
          Optional.ofNullable(subscriptions.remove(in.fixed64())).ifPresent(router::unindex);
      case RouteCodec.DELIVER -> deliver(RouteCodec.message(in), in.list(in::fixed64));
      case RouteCodec.FORWARD -> forwarded(RouteCodec.message(in), in.u8());
      case RouteCodec.CLAIM -> claim(in.string(), in.fixed64());
      case RouteCodec.LEAVE -> close();
      default -> throw in.unknown("operation", 1, operation, "1 to 6");
    }
  }

  private void deliver(Message message, List<Long> ids) {
    for (long id : ids) {
      Subscription subscription = local.get(id);
      if (subscription != null) {
        subscription.connection().deliver(subscription, message);
        backlogged.add(subscription);
      }
    }
  }

  /**
   * The client's node has authorized the request. It gets no permissions here, so that any further
   * check fails.
   */
  private void forwarded(Message message, int hops) {
    var request =
        new Request(
            message.subject(),
            Headers.ofBlock(message.headers()),
            message.payload(),
            Permissions.ofBuckets(Map.of()),
            "",
            "a client of node " + peer);
    handler.forwarded(request, new RemoteReply(router, this, message.replyTo()), hops);
  }

  private void claim(String name, long since) {
    if (since == 0) {
      claims.remove(name);
    } else {
      claims.add(name);
      handler.claimed(name, since, peer);
    }
  }

  void closeIfSilent() {
    if (open && System.nanoTime() - receivedNanos > SILENCE_NANOS) {
      close();
    }
  }

  void close() {
    open = false;
    subscriptions.values().forEach(router::unindex);
    subscriptions.clear();
    backlogged.clear();
    claims.clear();
  }

  private record RemoteReply(Router router, InboundRoute route, @Nullable String subject)
      implements Reply {
    @Override
    public void send(Headers headers, Bytes payload) {
      if (subject != null) {
        router.send(new Message(subject, null, headers.block(), payload));
      }
    }

    @Override
    public void noResponders() {
      send(Headers.ofBlock(Bytes.utf8("NATS/1.0 503\r\n\r\n")), Bytes.EMPTY);
    }

    @Override
    public boolean isAbandoned() {
      return !route.isOpen();
    }

    @Override
    public <T> CompletionStage<T> scan(Supplier<CompletionStage<T>> work) {
      return router.bulkBudget().scan(route, work);
    }
  }
}
