package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import io.holdfast.net.remote.internal.connection.ServerConnection.Health;
import io.holdfast.net.remote.internal.login.ServerUrl;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Asks the addresses of the configured URLs for their stores, all at once. Ignores those that fail,
 * refuse the login or do not answer in time.
 */
public final class StoreSurvey {
  /** With one more attempt and the time to close it, a silent address costs less than 2 s. */
  private static final Duration TIMEOUT = Duration.ofMillis(1_600);

  private static final int MAX_ADDRESSES_PER_URL = 16;

  /** What the server at one address has said. */
  record Answer(String server, StoreId store, boolean ready) {
    Answer(Endpoint at, Health health) {
      this(
          at.url().isAddress() ? at.url().toString() : at.url() + " (" + at.address() + ")",
          health.store(),
          health.ready());
    }

    String describe() {
      return server + " serves " + store.describe();
    }
  }

  private final ConnectionSettings settings;
  private final JnatsConnector connector;
  private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  private StoreSurvey(ConnectionSettings settings) {
    this.settings = settings;
    this.connector = new JnatsConnector(settings, error -> {});
  }

  /** Describes the addresses whose store differs from that of another address. */
  public static CompletableFuture<List<String>> conflicts(ConnectionSettings settings) {
    return new StoreSurvey(settings)
        .run(settings.servers(), Set.of())
        .thenApply(StoreSurvey::compare);
  }

  /**
   * Returns the store that a new client must use; see {@link #choose(List)}. Asks only the
   * addresses that its first server does not advertise.
   */
  static CompletableFuture<StoreId> choose(ConnectionSettings settings, JnatsConnection first) {
    Endpoint endpoint = first.endpoint();
    var own = new Answer(endpoint, first.healthAtLogin());
    var known = new HashSet<>(first.advertised());
    known.add(endpoint.key());
    List<ServerUrl> others =
        settings.servers().stream()
            .filter(url -> !known.contains(url.host() + ":" + url.port()))
            .toList();
    if (others.isEmpty() || own.store.equals(StoreId.NATS)) {
      return CompletableFuture.completedFuture(own.store);
    }
    return new StoreSurvey(settings)
        .run(others, known)
        .thenApply(found -> choose(Stream.concat(Stream.of(own), found.stream()).toList()));
  }

  /**
   * Returns the store of the first answer if no two differ, and otherwise a restore that alone has
   * a leader.
   *
   * @throws InvalidArgumentException if there is no such restore
   */
  static StoreId choose(List<Answer> all) {
    List<String> conflicts = compare(all);
    if (conflicts.isEmpty()) {
      return all.get(0).store;
    }
    List<Answer> ready =
        all.stream()
            .filter(each -> each.ready && (each.store.isDurable() || each.store.isInMemory()))
            .toList();
    if (!ready.isEmpty() && ready.get(0).store.isRestored() && compare(ready).isEmpty()) {
      return ready.get(0).store;
    }
    throw new InvalidArgumentException(
        ("cannot connect: the URLs lead to different stores, which would grant the same lock: %s."
                + " List only the servers of one store, or stop the other")
            .formatted(String.join("; ", conflicts)));
  }

  /** {@code known} has the {@code HOST:PORT} of the servers that need not be asked. */
  private CompletableFuture<List<Answer>> run(List<ServerUrl> urls, Set<String> known) {
    return all(urls.stream().map(url -> askAll(url, known)).toList())
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((done, unanswered) -> {
          ended.complete(true);
          connector.close();
          return List.copyOf(answers);
        });
  }

  private CompletableFuture<Void> askAll(ServerUrl url, Set<String> known) {
    return connector
        .resolve(url)
        .toCompletableFuture()
        .thenCompose(addresses -> {
          boolean nothingToCompare = settings.servers().size() == 1 && addresses.size() == 1;
          return all(
              addresses.stream()
                  .limit(nothingToCompare ? 0 : MAX_ADDRESSES_PER_URL)
                  .map(address -> new Endpoint(url, address, true, null, "", false))
                  .filter(endpoint -> !known.contains(endpoint.key()))
                  .map(this::ask)
                  .toList());
        });
  }

  private CompletableFuture<Void> ask(Endpoint endpoint) {
    JnatsConnection connection = connector.create(endpoint);
    var health = connection.open(new NoEvents(), SeenRevisions.NONE, false).toCompletableFuture();
    var _ = ended.thenRun(connection::abort);
    return health.thenAccept(found -> answers.add(new Answer(endpoint, found)));
  }

  private static CompletableFuture<Void> all(List<CompletableFuture<Void>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }

  private static List<String> compare(List<Answer> all) {
    return all.stream()
        .filter(one -> all.stream().anyMatch(other -> one.store().conflictsWith(other.store())))
        .map(Answer::describe)
        .distinct()
        .sorted()
        .toList();
  }

  /** A connection is used for one answer only. */
  private static final class NoEvents implements ServerConnection.Events {
    @Override
    public void closed() {}

    @Override
    public void advertised() {}

    @Override
    public void draining() {}

    @Override
    public void repliesDenied() {}
  }
}
