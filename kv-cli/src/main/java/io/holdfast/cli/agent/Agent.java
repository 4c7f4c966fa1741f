package io.holdfast.cli.agent;

import io.holdfast.cli.support.Json;
import io.holdfast.election.Elections;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.Clock;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.Semaphore;
import io.holdfast.net.ListenAddress;
import io.holdfast.net.http.Answer;
import io.holdfast.net.http.internal.Exchange;
import io.holdfast.net.http.internal.HttpListener;
import io.holdfast.net.http.internal.StreamService;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves locks, semaphores and elections over HTTP; see {@code docs/agent.md}. Requests are
 * confined to the listener's thread. {@link #listen} and {@link #close} are for the owner's thread.
 */
final class Agent implements StreamService, AutoCloseable {
  static final int MAX_CONNECTIONS = 1024;

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration MAX_HEARTBEAT_INTERVAL = Duration.ofSeconds(1);
  private static final Pattern PATH =
      Pattern.compile("/v1/(locks|semaphores|elections)/(.*)", Pattern.DOTALL);
  private static final Pattern LOOPBACK =
      Pattern.compile(
          "localhost|127(\\.(25[0-5]|2[0-4]\\d|1?\\d?\\d)){3}|\\[?(::|(0:){7})1]?",
          Pattern.CASE_INSENSITIVE);

  private final Locks locks;

  /** An election is a mutex in another bucket. */
  private final Locks elections;

  private final Clock clock;
  private final Duration heartbeatInterval;
  private final Set<HoldStream> streams = new HashSet<>();
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private @Nullable HttpListener listener;
  private boolean stopping;

  Agent(KeyValueStore store, LocksOptions options) {
    this.locks = Locks.on(store, options);
    this.elections = Locks.on(store, options.bucket(Elections.BUCKET));
    this.clock = options.scheduler().clock();
    Duration tenth = options.leaseTtl().dividedBy(10);
    this.heartbeatInterval =
        tenth.compareTo(MAX_HEARTBEAT_INTERVAL) < 0 ? tenth : MAX_HEARTBEAT_INTERVAL;
  }

  /** Checks a host without resolving it, because a DNS record can point any name at loopback. */
  static boolean isLoopback(String host) {
    return LOOPBACK.matcher(host).matches();
  }

  /** Starts serving and returns the URL. */
  String listen(ListenAddress address) {
    listener = listen(address, MAX_CONNECTIONS, REQUEST_TIMEOUT);
    InetSocketAddress bound = listener.address();
    String host =
        bound.getAddress() instanceof Inet6Address ? "[::1]" : bound.getAddress().getHostAddress();
    return "http://" + host + ":" + bound.getPort();
  }

  @Override
  public Answer error(int status, String message) {
    return Responses.error(status, message);
  }

  @Override
  public void handle(Exchange exchange) {
    Matcher path = PATH.matcher(exchange.path());
    if (!exchange.headers("Origin").isEmpty() || !exchange.headers("Sec-Fetch-Site").isEmpty()) {
      exchange.respond(error(403, "requests from web browsers are not accepted"));
    } else if (!hasLoopbackHost(exchange)) {
      exchange.respond(error(403, "the Host header must be localhost or a loopback address"));
    } else if (!path.matches()) {
      exchange.respond(
          error(404, "not found: use /v1/locks/NAME, /v1/semaphores/NAME or /v1/elections/NAME"));
    } else if (stopping) {
      exchange.respond(error(503, HoldStream.STOPPING));
    } else {
      try {
        route(exchange, path.group(1), path.group(2));
      } catch (RuntimeException e) {
        exchange.respond(Responses.error(e));
      }
    }
  }

  private static boolean hasLoopbackHost(Exchange exchange) {
    List<String> hosts = exchange.headers("Host");
    return hosts.size() == 1 && isLoopback(hosts.get(0).replaceFirst(":\\d+$", ""));
  }

  private void route(Exchange exchange, String kind, String name) {
    if (name.indexOf('\uFFFD') >= 0) {
      // Different invalid names would decode to the same lock.
      throw new InvalidArgumentException("the name is not valid UTF-8: check its percent-encoding");
    }
    boolean acquire = exchange.method().equals("POST");
    if (kind.equals("semaphores")) {
      if (acquire) {
        acquirePermit(exchange, name);
      } else {
        exchange.respond(error(405, "semaphores support only POST"));
      }
      return;
    }
    Locks client = kind.equals("locks") ? locks : elections;
    if (acquire) {
      acquireMutex(exchange, client.mutex(name));
    } else {
      Parameters.check(exchange);
      var unused =
          client
              .holderAsync(name)
              .handle((holder, e) -> e == null ? holder(name, holder) : Responses.error(e))
              .thenAcceptAsync(exchange::respond, exchange.executor());
    }
  }

  private void acquireMutex(Exchange exchange, Mutex named) {
    var parameters = Parameters.check(exchange, "wait", "value");
    Mutex mutex = named.withValue(parameters.value());
    Duration wait = parameters.waitTime();
    stream(
        exchange,
        mutex.name(),
        wait.isZero() ? mutex.tryAcquireAsync() : mutex.tryAcquireAsync(wait));
  }

  private void acquirePermit(Exchange exchange, String name) {
    var parameters = Parameters.check(exchange, "wait", "permits");
    Semaphore semaphore = locks.semaphore(name, parameters.permits());
    Duration wait = parameters.waitTime();
    stream(
        exchange,
        name,
        wait.isZero() ? semaphore.tryAcquireAsync() : semaphore.tryAcquireAsync(wait));
  }

  private void stream(
      Exchange exchange, String name, CompletableFuture<? extends Optional<? extends Hold>> call) {
    var stream = new HoldStream(exchange, name, call, clock, heartbeatInterval);
    streams.add(stream);
    stream.start();
    exchange.onClose(
        () -> {
          streams.remove(stream);
          checkDrained();
        });
  }

  private static Answer holder(String name, Optional<LockStatus.Holder> holder) {
    var fields = new LinkedHashMap<String, Object>();
    fields.put("name", name);
    fields.put("held", holder.isPresent());
    holder.ifPresent(
        found -> {
          fields.put("token", found.token().toString());
          fields.put("owner", found.owner());
          Json.putValue(fields, found.value());
        });
    return Responses.json(200, fields);
  }

  private void stop() {
    stopping = true;
    List.copyOf(streams).forEach(HoldStream::stop);
    checkDrained();
  }

  private void checkDrained() {
    if (stopping && streams.isEmpty()) {
      drained.complete(null);
    }
  }

  /** Stops once every holder has disconnected or reached its deadline, within one lease TTL. */
  @Override
  public void close() {
    if (listener != null && !drained.isDone()) {
      listener.executor().execute(this::stop);
      drained.join();
      listener.close();
    }
    var unused = elections.closeAsync();
    locks.close();
    elections.close();
  }
}
