package io.holdfast.cli.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.net.server.internal.http.HttpEndpoint;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** An agent on a store in memory, and a caller that uses an ordinary HTTP library. */
final class RunningAgent implements AutoCloseable {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  final ThreadScheduler scheduler = ThreadScheduler.create("agent-test");
  final KeyValueStore store = InMemoryStore.open(scheduler);
  final Locks locks = Locks.on(store, LocksOptions.on(scheduler));
  Agent agent = newAgent();
  URI url = listen();

  private Agent newAgent() {
    return new Agent(
        store,
        LocksOptions.on(scheduler).owner("agent").leaseTtl(Duration.ofSeconds(3)),
        any -> true);
  }

  private URI listen() {
    return URI.create(
        agent.listen(HttpEndpoint.listenAddress(InetAddress.getLoopbackAddress(), 0)));
  }

  /** Stops the agent as SIGTERM does, and starts another. */
  void restart() {
    agent.close();
    agent = newAgent();
    url = listen();
  }

  /** A response with its first line. */
  record Reply(int status, String type, Map<String, Object> fields) {
    Map<String, Object> ok() {
      assertEquals(200, status, fields.toString());
      return fields;
    }
  }

  /** Sends a request such as {@code POST /v1/renew/a}. */
  CompletableFuture<Reply> start(String request) {
    String[] parts = request.split(" ", 2);
    return HTTP.sendAsync(
            HttpRequest.newBuilder(url.resolve(parts[1]))
                .method(parts[0], HttpRequest.BodyPublishers.noBody())
                .build(),
            HttpResponse.BodyHandlers.ofInputStream())
        .thenApplyAsync(
            response -> {
              try (var body =
                  new BufferedReader(
                      new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
                return new Reply(
                    response.statusCode(),
                    response.headers().firstValue("Content-Type").orElseThrow(),
                    JSON.std.mapFrom(body.readLine()));
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            scheduler);
  }

  Reply call(String request) throws Exception {
    return start(request).get();
  }

  @Override
  public void close() {
    agent.close();
    locks.close();
    store.close();
    scheduler.close();
  }
}
