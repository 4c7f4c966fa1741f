package io.holdfast.locks.fencing.servlet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.fencing.FenceGuard;
import io.holdfast.locks.fencing.FenceHeaders;
import io.holdfast.locks.fencing.StaleTokenException;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class FenceFilterTest {
  private static final FencingToken OLD = new FencingToken(1, 900);
  private static final FencingToken NEW = new FencingToken(2, 10);

  private final FenceGuard guard = new FenceGuard("printer");
  private final List<String> served = new CopyOnWriteArrayList<>();
  private FilterChain service = (request, response) -> served.add("served");

  @Test
  void shouldRejectAStaleTokenWithAnExplanation() throws Exception {
    assertEquals(200, send("POST", NEW.toString()).statusCode());

    var refusal = send("POST", OLD.toString());

    assertEquals(412, refusal.statusCode());
    assertEquals(
        "text/plain;charset=UTF-8", refusal.headers().firstValue("Content-Type").orElse(""));
    assertTrue(
        refusal.body().startsWith("'printer' refuses fencing token " + OLD)
            && refusal.body().contains(NEW.toString()),
        refusal.body());
    assertEquals(List.of("served"), served);
  }

  @Test
  void shouldRequireATokenForWriteRequests() throws Exception {
    var refusal = send("PUT", "");

    assertEquals(428, refusal.statusCode());
    assertTrue(refusal.body().contains("'Fencing-Token' is missing"), refusal.body());
    assertEquals(200, send("GET", "").statusCode());
    assertEquals(List.of("served"), served);
  }

  @Test
  void shouldRejectAMalformedToken() throws Exception {
    assertEquals(400, send("GET", "seven").statusCode());
    assertEquals(List.of(), served);
  }

  /** The resource's own rejection, plain or wrapped by a framework. */
  @Test
  void shouldReturn412WhenTheHandlerThrowsStaleTokenException() throws Exception {
    var stale = new StaleTokenException("invoice 42", OLD, NEW);
    for (Exception thrown :
        List.of(
            stale, new ServletException("handler failed", stale), new CompletionException(stale))) {
      service =
          (request, response) -> {
            response.getWriter().print("half an answer");
            if (thrown instanceof ServletException wrapped) {
              throw wrapped;
            }
            throw (RuntimeException) thrown;
          };

      var refusal = send("POST", OLD.toString());

      assertEquals(412, refusal.statusCode());
      assertTrue(refusal.body().startsWith("'invoice 42' refuses"), refusal.body());
    }
  }

  /** Sends an HTTP request through the filter. An empty {@code token} is omitted. */
  private HttpResponse<String> send(String method, String token) throws Exception {
    try (var server = new FilteredServer(new FenceFilter(guard), service)) {
      var request =
          HttpRequest.newBuilder(URI.create(server.url()))
              .timeout(Duration.ofSeconds(30))
              .method(method, BodyPublishers.noBody());
      if (!token.isEmpty()) {
        request.header(FenceHeaders.NAME, token);
      }
      return HttpClient.newHttpClient().send(request.build(), BodyHandlers.ofString());
    }
  }
}
