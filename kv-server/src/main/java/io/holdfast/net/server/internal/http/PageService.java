package io.holdfast.net.server.internal.http;

import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.logging.Log;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Answers each {@code GET} or {@code HEAD} request with the page of its path. Thread-safe. */
final class PageService implements StreamService {
  private static final Log log = Log.of(PageService.class);
  private static final Set<String> METHODS = Set.of("GET", "HEAD");

  private volatile Map<String, Page> pages;
  private volatile boolean starting = true;

  PageService(Map<String, Page> provisional) {
    this.pages = new TreeMap<>(provisional);
  }

  /** Replaces the provisional pages. */
  void serve(Map<String, Page> all) {
    pages = new TreeMap<>(all);
    starting = false;
  }

  @Override
  public void handle(Exchange exchange) {
    // Read in this order, provisional pages never pass for the final ones.
    boolean early = starting;
    Map<String, Page> known = pages;
    Page page = known.get(exchange.path());
    if (!METHODS.contains(exchange.method())) {
      exchange.respond(error(405, "only GET and HEAD are supported"), "GET, HEAD");
    } else if (page != null) {
      var _ =
          CompletableFuture.completedFuture(request(exchange))
              .thenCompose(page::answer)
              .whenCompleteAsync(
                  (answer, failure) ->
                      exchange.respond(answer == null ? explain(exchange.path(), failure) : answer),
                  exchange.executor());
    } else if (early) {
      exchange.respond(error(503, "not ready: the node is starting"));
    } else {
      exchange.respond(
          error(404, "not found; available paths: " + String.join(", ", known.keySet())));
    }
  }

  @Override
  public Answer error(int status, String message) {
    return Answer.text(status, message);
  }

  private static PageRequest request(Exchange exchange) {
    return new PageRequest(
        exchange.from(),
        exchange.headers("Host").stream().findFirst().orElse(""),
        exchange.headers("Authorization").stream().findFirst().orElse(""),
        exchange.query());
  }

  private Answer explain(String path, @Nullable Throwable failure) {
    if (failure != null && Waiting.causeOf(failure) instanceof OverloadedException busy) {
      return error(503, String.valueOf(busy.getMessage()));
    }
    log.error("HTTP request for {} failed", path, failure);
    return error(500, "internal error; see the server log");
  }
}
