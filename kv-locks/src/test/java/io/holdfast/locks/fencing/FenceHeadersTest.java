package io.holdfast.locks.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FenceHeadersTest {
  private static final FencingToken TOKEN = new FencingToken(3, Long.MAX_VALUE);

  @Test
  void shouldCarryATokenOverHttp() throws Exception {
    var arrived = new CompletableFuture<FencingToken>();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          arrived.complete(FenceHeaders.require(exchange.getRequestHeaders()::getFirst));
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
    try {
      var request =
          HttpRequest.newBuilder(
                  URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/"))
              .timeout(Duration.ofSeconds(30));
      FenceHeaders.write(TOKEN, request::header);

      HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.discarding());

      assertEquals(TOKEN, arrived.get(30, TimeUnit.SECONDS));
    } finally {
      server.stop(0);
    }
  }

  @Test
  void shouldRoundTripATokenThroughMessageHeaders() {
    var message = new HashMap<String, String>();
    FenceHeaders.write(TOKEN, message::put);

    assertEquals(Optional.of(TOKEN), FenceHeaders.read(message::get));
  }

  /** Names that the store keeps for itself cannot be written by applications. */
  @Test
  void shouldUseAHeaderNameThatIsNotReserved() {
    assertEquals(Optional.empty(), Headers.of(FenceHeaders.NAME, "x").firstReserved());
  }

  @Test
  void shouldDistinguishAMissingTokenFromAMalformedOne() {
    assertEquals(Optional.empty(), FenceHeaders.read(name -> null));

    var missing =
        assertThrows(InvalidArgumentException.class, () -> FenceHeaders.require(name -> null));

    assertTrue(String.valueOf(missing.getMessage()).contains("'Fencing-Token' is missing"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "7", "1.x", "-1.4", "1.2, 1.3", "99999999999999999999.1"})
  void shouldQuoteAMalformedTokenInTheError(String value) {
    var refusal =
        assertThrows(
            InvalidArgumentException.class,
            () -> FenceHeaders.read(Map.of(FenceHeaders.NAME, value)::get));

    var message = String.valueOf(refusal.getMessage());
    assertTrue(message.contains("'Fencing-Token'") && message.endsWith("'" + value + "'"), message);
  }

  @Test
  void shouldNotEchoALongValueInTheError() {
    var refusal =
        assertThrows(
            InvalidArgumentException.class, () -> FenceHeaders.read(name -> "x".repeat(100_000)));

    assertTrue(String.valueOf(refusal.getMessage()).length() < 200);
  }
}
