package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.net.server.internal.protocol.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Connects a {@link Router} to those of the other nodes. Each node announces its subscriptions, so
 * the publisher's node chooses the receivers, and a message crosses the network at most once and
 * only to a node that wants it. Nodes also announce claims: the names of the consumers they run.
 *
 * <p>Thread-safe. Incoming batches and maintenance run on one event loop.
 */
public final class Routes {
  private static final long TICK_MILLIS = 250;

  /** Serves the other nodes. Called on the event loop; must not block. */
  public interface Handler {
    /** Handles a client request that has been forwarded {@code hops} times. */
    void forwarded(Request request, Reply reply, int hops);

    /** Answers a {@link Routes#call}. */
    CompletionStage<Bytes> answer(String verb, Bytes body);

    /** Returns the names that this node claims. */
    List<String> claims();

    /** Returns since when this node claims {@code name}, or 0 if it does not. */
    long claimedSince(String name);

    /** Reports another node's claim. */
    void claimed(String name, long since, String node);
  }

  private record Route(OutboundRoute out, InboundRoute in) {
    boolean isOpen() {
      return out.isOpen() && in.isOpen();
    }
  }

  private final Router router;
  private final ClusterLink link;
  private final ScheduledExecutorService loop;
  private final Handler handler;
  private final Map<Long, Subscription> local = new ConcurrentHashMap<>();
  private final Map<String, Route> routes = new ConcurrentHashMap<>();
  private volatile boolean stopped;

  /** Creates the routes without opening any. */
  public Routes(Router router, ClusterLink link, ScheduledExecutorService loop, Handler handler) {
    this.router = router;
    this.link = link;
    this.loop = loop;
    this.handler = handler;
  }

  /** Starts routing, before the first client connects. */
  public void start() {
    router.routes(this);
    link.serve(request ->
        CompletableFuture.completedFuture(request)
            .thenComposeAsync(
                this::receive,
                task -> {
                  if (stopped) {
                    throw new UnavailableException("the server is stopping");
                  }
                  loop.execute(task);
                }));
    var _ =
        loop.scheduleWithFixedDelay(
            () -> {
              if (!stopped) {
                maintain();
              }
            },
            0,
            TICK_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  private void maintain() {
    List<String> peers = link.peers();
    peers.forEach(this::route);
    routes.forEach((peer, route) -> {
      route.in().closeIfSilent();
      route.out().flush();
      if (!peers.contains(peer) && !route.out().isOpen()) {
        route.in().close();
        routes.remove(peer);
      }
    });
  }

  private Route route(String peer) {
    return routes.computeIfAbsent(
        peer,
        name -> {
          var out = new OutboundRoute(name, link, loop, this::opened);
          return new Route(out, new InboundRoute(name, router, local, out, handler));
        });
  }

  private void opened(OutboundRoute route) {
    local.values().forEach(subscription -> announce(route, subscription));
    handler.claims().forEach(name -> announce(route, name));
    // That node's subscriptions did not count while the route was closed.
    loop.execute(() -> router.interestChanged(">"));
  }

  private CompletionStage<byte[]> receive(byte[] request) {
    BinaryReader in = RouteCodec.reader(request);
    int kind = in.u8();
    return switch (kind) {
      case RouteCodec.OPEN, RouteCodec.BATCH ->
          CompletableFuture.completedFuture(
              route(in.string()).in().receive(kind == RouteCodec.OPEN, in));
      case RouteCodec.CALL -> handler.answer(in.string(), in.bytes()).thenApply(Bytes::toArray);
      default -> throw in.unknown("kind", 1, kind, "1 to 3");
    };
  }

  void subscribed(Subscription subscription) {
    local.put(subscription.id(), subscription);
    routes.values().forEach(route -> announce(route.out(), subscription));
  }

  void unsubscribed(Subscription subscription) {
    local.remove(subscription.id());
    routes
        .values()
        .forEach(route ->
            route
                .out()
                .add(
                    isUrgent(subscription),
                    out -> {
                      out.u8(RouteCodec.UNSUBSCRIBE);
                      out.fixed64(subscription.id());
                    }));
  }

  /**
   * Every watch has an inbox, which other nodes rarely need. A request to one of them takes it
   * along.
   */
  private static boolean isUrgent(Subscription subscription) {
    return !subscription.pattern().startsWith("_INBOX.");
  }

  private static void announce(OutboundRoute route, Subscription subscription) {
    route.add(
        isUrgent(subscription),
        out -> {
          out.u8(RouteCodec.SUBSCRIBE);
          out.fixed64(subscription.id());
          RouteCodec.write(out, subscription);
        });
  }

  /** Reads the claim when it is sent, so that concurrent changes cannot be reordered. */
  private void announce(OutboundRoute route, String name) {
    route.add(
        false,
        out -> {
          out.u8(RouteCodec.CLAIM);
          out.string(name);
          out.fixed64(handler.claimedSince(name));
        });
  }

  /** Announces that this node has gained or lost a claim. */
  public void claimChanged(String name) {
    routes.values().forEach(route -> announce(route.out(), name));
  }

  /** Returns the other node that claims {@code name}, if any. */
  public Optional<String> claimant(String name) {
    return routes.entrySet().stream()
        .filter(each -> each.getValue().in().claims.contains(name))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Returns the claims of the other nodes. */
  public Stream<String> claims() {
    return routes.values().stream().flatMap(route -> route.in().claims.stream());
  }

  /** Returns the nodes with which messages are being exchanged. */
  public List<String> reachable() {
    return routes.entrySet().stream()
        .filter(each -> each.getValue().isOpen())
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Passes an authorized request to a node, which replies to its reply subject. Returns false if it
   * was not queued.
   */
  public boolean forward(String node, Message request, int hops) {
    Route route = routes.get(node);
    return route != null
        && route.isOpen()
        && route
            .out()
            .offer(
                request,
                out -> {
                  out.u8(RouteCodec.FORWARD);
                  RouteCodec.write(out, request);
                  out.u8(hops);
                });
  }

  /** Calls the {@link Handler#answer} of a node that is or was {@link #reachable}. */
  public CompletableFuture<Bytes> call(String node, String verb, Bytes body) {
    var out = new BinaryWriter(body.length() + 32);
    out.u8(RouteCodec.CALL);
    out.string(verb);
    out.bytes(body);
    return link.send(node, out.toArray()).thenApply(Bytes::wrap);
  }

  /** Rejects the requests of other nodes from now on. */
  public void stop() {
    stopped = true;
  }

  /** Sends what is queued and withdraws this node's subscriptions and claims. */
  public CompletableFuture<Void> leave() {
    return CompletableFuture.allOf(
        routes.values().stream()
            .map(route -> route.out().leave())
            .toArray(CompletableFuture<?>[]::new));
  }
}
