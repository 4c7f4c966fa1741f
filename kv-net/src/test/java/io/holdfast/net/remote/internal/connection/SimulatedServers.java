package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import io.holdfast.net.remote.internal.connection.Transport.Incoming;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.login.ServerUrl;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The servers {@code n1}, {@code n2} and so on, in virtual time. The host {@code balancer} connects
 * to each in turn, the name {@code all} resolves to all of them, and any other host drops its
 * packets.
 *
 * <p>Each server works off one queue in steps of {@link #stepTime}. A write takes four steps on its
 * server and on the leader, and two on the others. A ping, a probe or a greeting takes one step,
 * and a login two. Work for a closed connection counts too.
 */
final class SimulatedServers implements ServerConnection.Factory<SimulatedServers.Connection> {
  /** How a server behaves. */
  enum State {
    HEALTHY,
    /** Accepts connections, but answers nothing until it is healthy again. */
    HUNG,
    /** Refuses connections. */
    DOWN,
    /** Holds writes, and reports after a while that it is unready. */
    ISOLATED,
    /** Reports that it is ready, but holds writes, as an isolated NATS server does. */
    STUCK
  }

  enum Kind {
    CURRENT,
    /** Keeps no spare connections, and answers a health request at once. */
    RELEASE_0_12,
    NATS
  }

  private static final Incoming COMMITTED = Incoming.of(Bytes.utf8("{\"committed\":true}"));
  private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  final List<Connection> connections = new ArrayList<>();
  final Map<String, String> clusters = new HashMap<>();
  List<String> hosts = List.of();
  List<String> advertised = List.of();
  Kind kind = Kind.CURRENT;
  Duration writeTime = Duration.ZERO;
  Duration roundTrip = Duration.ZERO;

  /** The leader's host, whose failure causes an election, or empty for nodes without a leader. */
  String leader = "";

  /** How long the handshake and login take after an immediate greeting. */
  Duration loginTime = Duration.ZERO;

  /** Zero gives the servers unlimited capacity. */
  Duration stepTime = Duration.ZERO;

  /** Answers the lookups of the name {@code kv}. */
  Supplier<CompletionStage<List<String>>> lookUp = CompletableFuture::new;

  /** The cluster's ID in the greeting, or empty. */
  String clusterId = "";

  boolean refusesSpares;
  int writes;
  int probes;
  int pings;

  private final VirtualScheduler scheduler;
  private final Random random;
  private final Map<String, Long> busyUntilNanos = new HashMap<>();
  private final Map<String, State> states = new HashMap<>();
  private final Map<String, Duration> changed = new HashMap<>();
  private final List<Runnable> blocked = new ArrayList<>();
  private final IOException closure = new IOException("closed");
  private boolean electing;
  private int balanced;

  SimulatedServers(VirtualScheduler scheduler, Random random) {
    this.scheduler = scheduler;
    this.random = random;
    setNodes(3);
  }

  void setNodes(int count) {
    hosts = IntStream.rangeClosed(1, count).mapToObj(n -> "n" + n).toList();
    advertised = hosts.stream().map(host -> host + ":4222").toList();
    hosts.forEach(host -> set(host, State.HEALTHY));
  }

  void set(String host, State state) {
    states.put(host, state);
    changed.put(host, scheduler.elapsed());
    if (state == State.DOWN) {
      open().filter(each -> each.host.equals(host)).toList().forEach(Connection::abort);
    }
    wakeBlocked();
    if (host.equals(leader) && state != State.HEALTHY && state != State.STUCK) {
      electing = true;
      scheduler.schedule(ELECTION_TIMEOUT.plusMillis(random.nextInt(250)), this::elect);
    }
  }

  private void wakeBlocked() {
    blocked.forEach(scheduler::execute);
    blocked.clear();
  }

  void setAll(State state) {
    hosts.forEach(host -> set(host, state));
  }

  /** The votes wait in the successor's queue like everything else. */
  private void elect() {
    List<String> healthy =
        hosts.stream().filter(host -> states.get(host) == State.HEALTHY).toList();
    String next = healthy.contains(leader) ? leader : healthy.get(random.nextInt(healthy.size()));
    scheduler.schedule(
        enqueue(next, 2),
        () -> {
          electing = false;
          leader = next;
          wakeBlocked();
          advertise();
        });
  }

  /** Drops the packets of all present connections. */
  void forgetConnections() {
    connections.forEach(each -> each.forgotten = true);
  }

  /** Announces the members to all clients, as after an election. */
  void advertise() {
    open()
        .filter(each -> each.state() != State.HUNG)
        .toList()
        .forEach(each -> each.onAdvertised.run());
  }

  Stream<Connection> open() {
    return connections.stream().filter(each -> !each.closed);
  }

  /** Every cluster but the usual one and {@code unrelated} is a restore. */
  private StoreId storeAt(String host) {
    String cluster = clusters.getOrDefault(host, "ours");
    boolean restored = !List.of("ours", "unrelated", "").contains(cluster);
    return new StoreId(cluster, restored ? "restored-" + cluster : "directory");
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
        url.host().equals("all") ? hosts : List.of(url.host()));
  }

  @Override
  public Connection create(Endpoint endpoint) {
    String address = endpoint.address();
    String host = address.equals("balancer") ? hosts.get(balanced++ % hosts.size()) : address;
    var connection = new Connection(endpoint, host);
    connections.add(connection);
    return connection;
  }

  /** One connection. */
  final class Connection implements ServerConnection {
    final String host;

    /** Whether the server's machine has accepted the connection. */
    final boolean accepted;

    /** Whether the server keeps sending, whatever becomes of requests. */
    boolean streaming;

    /** Whether the client's side has failed without notice. */
    boolean broken;

    /** Whether the network drops this connection's packets. */
    boolean forgotten;

    /** What the client has last declared. */
    boolean spare;

    boolean openedAsSpare;
    boolean pinged;
    Runnable drain = () -> {};

    private final Endpoint endpoint;
    private final List<CompletableFuture<Boolean>> unanswered = new ArrayList<>();
    private Runnable onClosed = () -> {};
    private Runnable onAdvertised = () -> {};
    private boolean closed;
    private long replies;

    Connection(Endpoint endpoint, String host) {
      this.endpoint = endpoint;
      this.host = host;
      this.accepted = states.getOrDefault(host, State.DOWN) != State.DOWN;
    }

    boolean isClosed() {
      return closed;
    }

    private State state() {
      return forgotten ? State.HUNG : states.getOrDefault(host, State.HUNG);
    }

    private boolean isIsolatedFor(Duration time) {
      return state() == State.ISOLATED
          && scheduler.elapsed().minus(changed.get(host)).compareTo(time) >= 0;
    }

    /** Completes after {@code delay}, once {@code able} holds. */
    private CompletableFuture<Boolean> when(Duration delay, BooleanSupplier able) {
      var done = new CompletableFuture<Boolean>();
      unanswered.removeIf(CompletableFuture::isDone);
      unanswered.add(done);
      scheduler.schedule(
          delay,
          new Runnable() {
            @Override
            public void run() {
              if (closed || state() == State.DOWN) {
                done.completeExceptionally(closure);
              } else if (able.getAsBoolean()) {
                done.complete(true);
              } else {
                blocked.add(this);
              }
            }
          });
      return done;
    }

    /** Completes after the network's latency and the server's work. */
    private CompletableFuture<Boolean> work(int steps) {
      Duration time = state() == State.DOWN ? Duration.ZERO : enqueue(host, steps);
      return when(
          time.plus(roundTrip).plusMillis(1 + random.nextInt(20)), () -> state() != State.HUNG);
    }

    private <T> T reply(T value) {
      replies++;
      return value;
    }

    @Override
    public Endpoint endpoint() {
      return endpoint;
    }

    @Override
    public CompletionStage<Health> open(Events events, SeenRevisions seen, boolean asSpare) {
      onClosed = events::closed;
      onAdvertised = events::advertised;
      drain = events::draining;
      openedAsSpare = asSpare;
      return work(1)
          .thenApply(this::reply)
          .thenCompose(greeted -> when(loginTime, () -> true))
          .thenCompose(verified -> work(2))
          .thenCompose(loggedIn -> ask(asSpare, false));
    }

    @Override
    public CompletionStage<Health> probe(boolean asSpare, boolean wait) {
      probes++;
      return ask(asSpare, wait && kind == Kind.CURRENT);
    }

    private CompletionStage<Health> ask(boolean asSpare, boolean wait) {
      spare = asSpare;
      if (asSpare && refusesSpares) {
        abort();
      }
      return work(1)
          .thenCompose(read -> wait ? barrier() : CompletableFuture.completedFuture(true))
          .thenApply(passed -> reply(health()));
    }

    private CompletionStage<Boolean> barrier() {
      BooleanSupplier alive = () -> state() != State.HUNG;
      return when(
              Duration.ZERO, () -> alive.getAsBoolean() && state() != State.ISOLATED && !electing)
          .applyToEither(when(BARRIER_TIMEOUT, alive), done -> done);
    }

    private Health health() {
      return kind == Kind.NATS
          ? new Health(true, "", StoreId.NATS, true)
          : new Health(
              !isIsolatedFor(ELECTION_TIMEOUT),
              leader.isEmpty() || leader.equals(host) ? "" : leader + ":4222",
              storeAt(host),
              true);
    }

    @Override
    public CompletionStage<?> ping() {
      pings++;
      pinged = true;
      return work(1);
    }

    @Override
    public CompletionStage<Incoming> request(Outgoing message) {
      writes++;
      return work(4)
          .thenCompose(read -> when(writeTime, () -> state() == State.HEALTHY && !electing))
          .thenCompose(accepted -> when(replicate(), () -> state() == State.HEALTHY))
          .thenApply(committed -> reply(COMMITTED));
    }

    /** Returns how long the leader takes, if that is another node. */
    private Duration replicate() {
      Duration time = Duration.ZERO;
      for (String other : hosts) {
        if (other.equals(leader) && !other.equals(host)) {
          time = enqueue(other, 4);
        } else if (!other.equals(host)) {
          var _ = enqueue(other, 2);
        }
      }
      return time;
    }

    @Override
    public long progress() {
      return replies + (streaming ? scheduler.elapsed().toMillis() : 0);
    }

    @Override
    public String serverId() {
      return host;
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
      return new ServerIdentity(kind != Kind.NATS, "ours", clusterId, true, kind == Kind.CURRENT);
    }

    @Override
    public void abort() {
      if (!closed) {
        closed = true;
        onClosed.run();
        List.copyOf(unanswered).forEach(each -> each.completeExceptionally(closure));
      }
    }
  }
}
