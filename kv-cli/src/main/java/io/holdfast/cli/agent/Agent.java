package io.holdfast.cli.agent;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Names;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.time.Clock;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.net.server.internal.connection.ListenAddress;
import io.holdfast.net.server.internal.http.Answer;
import io.holdfast.net.server.internal.http.Exchange;
import io.holdfast.net.server.internal.http.HttpListener;
import io.holdfast.net.server.internal.http.StreamService;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves locks, elections, groups and settings over HTTP; see {@code docs/reference/agent.md}.
 * Requests are confined to the listener's thread. {@link #listen} and {@link #close} are for the
 * owner's thread.
 */
final class Agent implements StreamService, AutoCloseable {
  static final String STOPPING = "the agent is shutting down";

  /** The connections that may wait or stream. */
  static final int MAX_CONNECTIONS = 1024;

  /** Further connections, so that waiters cannot keep holders from renewing and releasing. */
  private static final int RESERVED_CONNECTIONS = 1024;

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration MAX_HEARTBEAT_INTERVAL = Duration.ofSeconds(1);
  private static final Pattern LOOPBACK =
      Pattern.compile(
          "localhost|127(\\.(25[0-5]|2[0-4]\\d|1?\\d?\\d)){3}|\\[?(::|(0:){7})1]?",
          Pattern.CASE_INSENSITIVE);

  final List<Route> routes = routes();

  private final Loop loop;
  private final Clients clients;
  private final TimedHolds holds;
  private final Predicate<String> served;
  private final Clock clock;
  private final Duration heartbeatInterval;
  private final Set<HoldStream> streams = new HashSet<>();
  private final Set<Exchange> polls = new HashSet<>();
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private @Nullable HttpListener listener;
  private int waiting;
  private boolean stopping;

  /** Creates an agent that serves the settings of the buckets that {@code served} accepts. */
  Agent(KeyValueStore store, LocksOptions options, Predicate<String> served) {
    this.served = served;
    this.loop = new Loop(options.scheduler());
    this.clients = new Clients(store, options, loop);
    this.holds = new TimedHolds(clients, loop, this::checkDrained);
    this.clock = options.scheduler().clock();
    Duration tenth = options.leaseTtl().dividedBy(10);
    this.heartbeatInterval = Durations.min(tenth, MAX_HEARTBEAT_INTERVAL);
  }

  /** Checks a host without resolving it, because a DNS record can point any name at loopback. */
  static boolean isLoopback(String host) {
    return LOOPBACK.matcher(host).matches();
  }

  /** Returns an action for any thread, which closes the views that no request is using. */
  Runnable memoryRelief() {
    // Created in advance, because the action runs when the heap is full.
    Runnable closeUnused =
        () -> {
          clients.views.closeUnused();
          clients.groups.closeUnused();
        };
    return () -> loop.execute(closeUnused);
  }

  /** Starts serving and returns the URL. */
  String listen(ListenAddress address) {
    var limits =
        new HttpListener.Limits(MAX_CONNECTIONS + RESERVED_CONNECTIONS, REQUEST_TIMEOUT, null);
    listener = HttpListener.bind(address, limits, null, this);
    loop.runOn(listener.executor());
    InetSocketAddress bound = listener.address();
    String host =
        bound.getAddress() instanceof Inet6Address ? "[::1]" : bound.getAddress().getHostAddress();
    return "http://" + host + ":" + bound.getPort();
  }

  @Override
  public Answer error(int status, String message) {
    return Responses.error(status, message);
  }

  private List<Route> routes() {
    var all = new ArrayList<Route>();
    for (Kind kind : Kind.values()) {
      all.add(
          new Route(
              "POST",
              "/v1/acquire/" + kind.word + "/",
              kind.parameters,
              true,
              (exchange, name, given) -> holds.acquire(exchange, kind, name, given)));
    }
    all.add(
        new Route(
            "POST",
            "/v1/renew/",
            List.of(),
            false,
            (exchange, id, none) -> holds.renew(exchange, id)));
    all.add(
        new Route(
            "POST",
            "/v1/release/",
            List.of("receipt"),
            false,
            (exchange, id, given) -> holds.release(exchange, id, given.receipt())));
    all.add(watch("elections", (exchange, name) -> Topics.holder(clients.elections, name)));
    all.add(watch("groups", this::members));
    all.add(watch("settings", this::settings));
    all.add(
        new Route(
            "GET",
            "/v1/health",
            List.of(),
            false,
            (exchange, empty, none) -> checkHealth(exchange)));
    all.add(stream(Kind.LOCK, "value"));
    all.add(stream(Kind.ELECTION, "value"));
    all.add(stream(Kind.SEMAPHORE, "permits"));
    all.add(holder(Kind.LOCK));
    all.add(holder(Kind.ELECTION));
    return List.copyOf(all);
  }

  @Override
  public void handle(Exchange exchange) {
    // A request can arrive before listen() has returned.
    loop.runOn(exchange.executor());
    List<Route> found = routes.stream().filter(route -> route.matches(exchange.path())).toList();
    Optional<Route> route =
        found.stream().filter(each -> each.method().equals(exchange.method())).findFirst();
    if (!exchange.headers("Origin").isEmpty() || !exchange.headers("Sec-Fetch-Site").isEmpty()) {
      exchange.respond(error(403, "requests from web browsers are not accepted"));
    } else if (!hasLoopbackHost(exchange)) {
      exchange.respond(error(403, "the Host header must be localhost or a loopback address"));
    } else if (found.isEmpty()) {
      exchange.respond(
          error(
              404,
              "not found: the paths begin with "
                  + routes.stream().map(Route::path).distinct().collect(Collectors.joining(", "))));
    } else if (route.isEmpty()) {
      String allowed = found.stream().map(Route::method).sorted().collect(Collectors.joining(", "));
      exchange.respond(error(405, "this path supports only " + allowed), allowed);
    } else {
      try {
        serve(exchange, route.get());
      } catch (RuntimeException e) {
        exchange.respond(Responses.error(e));
      }
    }
  }

  private static boolean hasLoopbackHost(Exchange exchange) {
    List<String> hosts = exchange.headers("Host");
    return hosts.size() == 1 && isLoopback(hosts.get(0).replaceFirst(":\\d+$", ""));
  }

  private void serve(Exchange exchange, Route route) {
    String name = exchange.path().substring(route.path().length());
    if (name.indexOf('\uFFFD') >= 0) {
      // Different invalid names would decode to the same lock.
      throw new InvalidArgumentException("the name is not valid UTF-8: check its percent-encoding");
    }
    var parameters = Parameters.check(exchange, route.parameters());
    if (route.waits()) {
      if (stopping) {
        throw new UnavailableException(STOPPING);
      }
      if (waiting >= MAX_CONNECTIONS) {
        throw new OverloadedException("too many connections: retry later");
      }
      waiting++;
      exchange.onClose(() -> waiting--);
    }
    route.handler().handle(exchange, name, parameters);
  }

  private Route watch(String word, BiFunction<Exchange, String, LongPoll.Topic> topic) {
    return new Route(
        "GET",
        "/v1/watch/" + word + "/",
        List.of("version", "wait"),
        true,
        (exchange, name, parameters) -> {
          LongPoll.start(exchange, topic.apply(exchange, name), parameters, loop);
          polls.add(exchange);
          exchange.onClose(() -> polls.remove(exchange));
        });
  }

  private LongPoll.Topic members(Exchange exchange, String name) {
    var group = clients.groups.borrow(name);
    exchange.onClose(group::giveBack);
    return Topics.members(group.client, name);
  }

  private LongPoll.Topic settings(Exchange exchange, String bucket) {
    if (!served.test(Names.checkBucket(bucket))) {
      throw new UnauthorisedException(
          "this agent does not serve the settings of bucket '%1$s': start it with --settings %1$s"
              .formatted(bucket));
    }
    var view = clients.views.borrow(bucket);
    exchange.onClose(view::giveBack);
    return Topics.settings(view.client, clients.store, bucket);
  }

  private Locks client(Kind kind) {
    return kind == Kind.ELECTION ? clients.elections : clients.locks;
  }

  private Route holder(Kind kind) {
    return new Route(
        "GET",
        "/v1/" + kind.word + "/",
        List.of(),
        false,
        (exchange, name, none) ->
            respond(exchange, Topics.holder(client(kind), name).read().get()));
  }

  private void checkHealth(Exchange exchange) {
    if (stopping) {
      throw new UnavailableException(STOPPING);
    }
    var timer =
        loop.after(
            HEALTH_TIMEOUT,
            () ->
                exchange.respond(
                    error(503, "the store does not answer: check the servers and --url")));
    exchange.onClose(timer::cancel);
    respond(exchange, clients.locks.holderAsync("health").thenApply(any -> Map.of("status", "ok")));
  }

  private void respond(Exchange exchange, CompletableFuture<? extends Map<String, ?>> fields) {
    var _ =
        fields
            .handle((found, error) ->
                error == null ? Responses.json(200, found) : Responses.error(error))
            .thenAcceptAsync(exchange::respond, loop);
  }

  private Route stream(Kind kind, String parameter) {
    return new Route(
        "POST",
        "/v1/" + kind.word + "/",
        List.of("wait", parameter),
        true,
        (exchange, name, parameters) -> {
          var request = parameters.request(kind, name, clients.defaults);
          var call = Clients.lock(client(kind), request, parameters.waitTime());
          var stream = new HoldStream(exchange, name, call, clock, heartbeatInterval);
          streams.add(stream);
          stream.start();
          exchange.onClose(() -> {
            streams.remove(stream);
            checkDrained();
          });
        });
  }

  private void stop() {
    stopping = true;
    List.copyOf(polls).forEach(poll -> poll.respond(error(503, STOPPING)));
    List.copyOf(streams).forEach(HoldStream::stop);
    holds.stop();
    // Only a hold with a longer TTL than the agent's can remain after this.
    var timer =
        loop.after(clients.defaults.leaseTtl().plusSeconds(1), () -> drained.complete(null));
    var _ = drained.thenRun(timer::cancel);
    checkDrained();
  }

  private void checkDrained() {
    if (stopping && streams.isEmpty() && holds.isEmpty()) {
      drained.complete(null);
    }
  }

  /** Stops once every holder has left or reached its deadline, within about one lease TTL. */
  @Override
  public void close() {
    if (listener != null && !drained.isDone()) {
      loop.execute(this::stop);
      drained.join();
      listener.close();
    }
    clients.close();
  }
}
