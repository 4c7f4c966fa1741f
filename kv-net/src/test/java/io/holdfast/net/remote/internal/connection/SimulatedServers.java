package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import io.holdfast.net.remote.internal.connection.Transport.Incoming;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The servers {@code n1} to {@code n3} in virtual time. The host {@code balancer} connects to each
 * in turn, the name {@code all} resolves to all three, and any other host drops its packets.
 *
 * <p>Each server works off one queue in steps of {@link #stepTime}. A write takes four steps on
 * every server, a probe or a greeting one step, and a login two. Work for a closed connection
 * counts too.
 */
final class SimulatedServers implements ServerConnection.Factory<SimulatedServers.Link> {
  /** How a server behaves. */
  enum State {
    HEALTHY,
    /** Accepts connections, but answers nothing until it is healthy again. */
    HUNG,
    /** Refuses connections. */
    DOWN,
    /** Reports that it is unready, and holds writes. */
    ISOLATED,
    /** Reports that it is ready, but holds writes, as an isolated NATS server does. */
    STUCK
  }

  private static final List<String> HOSTS = List.of("n1", "n2", "n3");
  private static final Incoming COMMITTED = Incoming.of(Bytes.utf8("{\"committed\":true}"));
  private static final Duration POLL = Duration.ofMillis(20);

  final List<Link> links = new ArrayList<>();
  final Map<String, String> clusters = new HashMap<>();
  List<String> advertised = List.of("n1:4222", "n2:4222", "n3:4222");
  Duration writeTime = Duration.ZERO;

  /** The host that the servers name as their leader, or empty. */
  String leader = "";

  /** How long the handshake and login take after an immediate greeting. */
  Duration loginTime = Duration.ZERO;

  /** Zero gives the servers unlimited capacity. */
  Duration stepTime = Duration.ZERO;

  /** Answers the lookups of the name {@code kv}. */
  Supplier<CompletionStage<List<String>>> lookUp = CompletableFuture::new;

  /** Whether a hung server still sends its greeting. */
  boolean greetsWhileHung;

  /** Whether the servers identify themselves as NATS. */
  boolean nats;

  ServerIdentity identity = ServerIdentity.UNKNOWN;

  int writes;
  int probes;

  private final Map<String, Long> busyUntilNanos = new HashMap<>();
  private final VirtualScheduler scheduler;
  private final Random random;
  private final Map<String, State> states = new HashMap<>();
  private int balanced;

  SimulatedServers(VirtualScheduler scheduler, Random random) {
    this.scheduler = scheduler;
    this.random = random;
    HOSTS.forEach(host -> states.put(host, State.HEALTHY));
  }

  void set(String host, State state) {
    states.put(host, state);
    if (state == State.DOWN) {
      openLinks().filter(link -> link.host.equals(host)).toList().forEach(Link::abort);
    }
  }

  /** Drops the packets of all present connections. */
  void forgetConnections() {
    links.forEach(link -> link.forgotten = true);
  }

  /** Announces the members to all clients, as after an election. */
  void advertise() {
    openLinks().toList().forEach(link -> link.onAdvertised.run());
  }

  Stream<Link> openLinks() {
    return links.stream().filter(link -> !link.closed);
  }

  /** Queues work on a server, and returns the time until it is done. */
  private Duration enqueue(String host, int steps) {
    long now = scheduler.clock().nanos();
    long done = Math.max(now, busyUntilNanos.getOrDefault(host, now)) + steps * stepTime.toNanos();
    busyUntilNanos.put(host, done);
    return Duration.ofNanos(done - now);
  }

  @Override
  public CompletionStage<List<String>> resolve(ServerUrl url) {
    if (url.host().equals("kv")) {
      return lookUp.get();
    }
    return CompletableFuture.completedFuture(
        url.host().equals("all") ? HOSTS : List.of(url.host()));
  }

  @Override
  public Link create(Endpoint endpoint) {
    String address = endpoint.address();
    var link = new Link(endpoint, address.equals("balancer") ? HOSTS.get(balanced++ % 3) : address);
    links.add(link);
    return link;
  }

  /** One connection. */
  final class Link implements ServerConnection {
    final String host;

    /** Whether the server keeps sending, whatever becomes of requests. */
    boolean streaming;

    /** Whether the client's side has failed without notice. */
    boolean broken;

    private final Endpoint endpoint;
    private Runnable onClosed = () -> {};
    private Runnable onAdvertised = () -> {};
    private boolean forgotten;
    private boolean closed;
    private long replies;

    Link(Endpoint endpoint, String host) {
      this.endpoint = endpoint;
      this.host = host;
    }

    boolean isClosed() {
      return closed;
    }

    private State state() {
      return forgotten ? State.HUNG : states.getOrDefault(host, State.HUNG);
    }

    /** Answers after the network's latency and {@code work}, once {@code able} holds. */
    private <T> CompletionStage<T> answer(Duration work, BooleanSupplier able, Supplier<T> value) {
      var reply = new CompletableFuture<T>();
      scheduler.schedule(
          work.plusMillis(1 + random.nextInt(20)),
          new Runnable() {
            @Override
            public void run() {
              if (closed || state() == State.DOWN) {
                reply.completeExceptionally(new IOException("closed"));
              } else if (able.getAsBoolean()) {
                replies++;
                reply.complete(value.get());
              } else {
                scheduler.schedule(POLL, this);
              }
            }
          });
      return reply;
    }

    @Override
    public Endpoint endpoint() {
      return endpoint;
    }

    @Override
    public CompletionStage<Health> open(Events events) {
      onClosed = events::closed;
      onAdvertised = events::advertised;
      if (!stepTime.isZero()) {
        return work(1).thenCompose(greeted -> work(2)).thenCompose(loggedIn -> probe());
      }
      if (greetsWhileHung && state() == State.HUNG) {
        replies++;
      }
      if (loginTime.isZero() || (state() != State.HEALTHY && state() != State.ISOLATED)) {
        return probe();
      }
      replies++;
      return answer(loginTime, () -> true, () -> true).thenCompose(loggedIn -> probe());
    }

    private CompletionStage<Boolean> work(int steps) {
      Duration time = state() == State.DOWN ? Duration.ZERO : enqueue(host, steps);
      return answer(time, () -> state() != State.HUNG, () -> true);
    }

    @Override
    public CompletionStage<Health> probe() {
      probes++;
      return answer(
          enqueue(host, 1),
          () -> state() != State.HUNG,
          () ->
              new Health(
                  state() != State.ISOLATED,
                  leader.isEmpty() || leader.equals(host) ? "" : leader + ":4222",
                  nats ? StoreId.NATS : new StoreId(clusters.getOrDefault(host, "ours"), "")));
    }

    @Override
    public CompletionStage<Incoming> request(Outgoing message) {
      writes++;
      if (!closed && state() == State.HEALTHY) {
        HOSTS.stream().filter(other -> !other.equals(host)).forEach(other -> enqueue(other, 4));
      }
      return answer(
          writeTime.plus(enqueue(host, 4)), () -> state() == State.HEALTHY, () -> COMMITTED);
    }

    @Override
    public long progress() {
      return replies + (streaming ? scheduler.elapsed().toMillis() : 0);
    }

    @Override
    public boolean isAccepted() {
      return states.containsKey(host) && state() != State.DOWN;
    }

    @Override
    public List<String> advertised() {
      return advertised;
    }

    @Override
    public boolean isBroken() {
      return closed || broken;
    }

    @Override
    public ServerIdentity identity() {
      return identity;
    }

    @Override
    public void abort() {
      if (!closed) {
        closed = true;
        onClosed.run();
      }
    }
  }
}
