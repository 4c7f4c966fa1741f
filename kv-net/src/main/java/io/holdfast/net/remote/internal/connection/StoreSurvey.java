package io.holdfast.net.remote.internal.connection;

import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** Asks every address of the configured URLs for its store, all at once. */
public final class StoreSurvey {
  /** With the time to close the connections, a silent address costs less than 2 s. */
  private static final Duration TIMEOUT = Duration.ofMillis(1_800);

  private static final int MAX_ADDRESSES_PER_URL = 16;

  private record Answer(String server, StoreId store) {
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

  /**
   * Describes the addresses whose store differs from that of another address. Ignores those that
   * fail, refuse the login or do not answer in time.
   */
  public static CompletableFuture<List<String>> conflicts(ConnectionSettings settings) {
    return new StoreSurvey(settings).run();
  }

  private CompletableFuture<List<String>> run() {
    return all(settings.servers().stream().map(this::askAll).toList())
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .handle(
            (done, unanswered) -> {
              ended.complete(true);
              connector.close();
              return compare(List.copyOf(answers));
            });
  }

  private CompletableFuture<Void> askAll(ServerUrl url) {
    return connector
        .resolve(url)
        .toCompletableFuture()
        .thenCompose(
            addresses -> {
              boolean nothingToCompare = settings.servers().size() == 1 && addresses.size() == 1;
              return all(
                  addresses.stream()
                      .limit(nothingToCompare ? 0 : MAX_ADDRESSES_PER_URL)
                      .map(address -> ask(url, address))
                      .toList());
            });
  }

  private CompletableFuture<Void> ask(ServerUrl url, String address) {
    String server = url.isAddress() ? url.toString() : url + " (" + address + ")";
    JnatsConnection connection =
        connector.create(new Endpoint(url, address, true, null, "", false));
    var health = connection.open(new NoEvents()).toCompletableFuture();
    var unused = ended.thenRun(connection::abort);
    return health.thenAccept(found -> answers.add(new Answer(server, found.store())));
  }

  private static CompletableFuture<Void> all(List<CompletableFuture<Void>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }

  private static List<String> compare(List<Answer> all) {
    return all.stream()
        .filter(one -> all.stream().anyMatch(other -> one.store().differsFrom(other.store())))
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
