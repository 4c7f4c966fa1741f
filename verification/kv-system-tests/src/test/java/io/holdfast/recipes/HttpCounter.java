package io.holdfast.recipes;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.HoldfastException;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A fenced counter that workers read and write in separate requests: {@code /read/WORKER/TOKEN} and
 * {@code /write/WORKER/TOKEN/VALUE}. Thread-safe.
 */
final class HttpCounter implements AutoCloseable {
  private final HttpServer server;
  private final Map<String, Runnable> faults = new ConcurrentHashMap<>();
  private final Map<String, Integer> writes = new TreeMap<>();
  private final List<String> rejected = new ArrayList<>();
  private FencingToken highest = new FencingToken(0, 0);
  private int value;

  /** The counter's value, the accepted writes by worker, and the requests with a stale token. */
  record Totals(int value, Map<String, Integer> writes, List<String> rejected) {}

  HttpCounter() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  String address() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  /** Runs {@code fault} when {@code worker} next reads, which is while it holds the lock. */
  CompletableFuture<Void> whileHeldBy(String worker, Runnable fault) {
    var reading = new CompletableFuture<Void>();
    var done = reading.thenRun(fault);
    faults.put(worker, () -> reading.complete(null));
    return done;
  }

  synchronized FencingToken highestToken() {
    return highest;
  }

  synchronized Totals totals() {
    return new Totals(value, new TreeMap<>(writes), List.copyOf(rejected));
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      String[] parts = path.split("/", -1);
      var token = FencingToken.parse(parts[3]);
      if (highest.isAfter(token)) {
        rejected.add(path);
        exchange.sendResponseHeaders(409, -1);
        return;
      }
      highest = token;
      if (parts[1].equals("write")) {
        value = Integer.parseInt(parts[4]);
        writes.merge(parts[2], 1, Integer::sum);
      } else {
        Runnable fault = faults.remove(parts[2]);
        if (fault != null) {
          fault.run();
        }
      }
      byte[] body = Integer.toString(value).getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }

  /** The Java worker. Its arguments are the cluster's URLs and the counter's address. */
  static final class Worker {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private Worker() {}

    public static void main(String[] args) throws Exception {
      try (var store = RemoteStore.connect(RemoteOptions.to(args[0]).build());
          var locks = Locks.on(store)) {
        long start = System.nanoTime();
        while (System.nanoTime() - start < Duration.ofMinutes(5).toNanos()) {
          try (var held = locks.mutex("counter").acquire(Duration.ofSeconds(30))) {
            int value = call(args[1] + "/read/java/" + held.token());
            held.ensureHeldFor(Duration.ofSeconds(1));
            call(args[1] + "/write/java/" + held.token() + "/" + (value + 1));
          } catch (HoldfastException | IOException e) {
            System.err.println(e);
          }
          Thread.sleep(50);
        }
      }
    }

    private static int call(String target) throws IOException, InterruptedException {
      var request = HttpRequest.newBuilder(URI.create("http://" + target)).build();
      var response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IOException("the counter replied with " + response.statusCode());
      }
      return Integer.parseInt(response.body());
    }
  }
}
