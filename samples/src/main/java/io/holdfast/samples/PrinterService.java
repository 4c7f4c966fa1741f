package io.holdfast.samples;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.Hold;
import io.holdfast.locks.fencing.FenceGuard;
import io.holdfast.locks.fencing.FenceHeaders;
import io.holdfast.locks.fencing.StaleTokenException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An HTTP service that fences access to a printer that only it uses, and a client for it. */
final class PrinterService implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final HttpServer server;
  private final FenceGuard printer = new FenceGuard("printer");
  private final List<String> paper = new ArrayList<>();

  PrinterService() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
  }

  /** Sends a print request with the fencing token. Returns the status and response body. */
  static String print(URI url, String text, Hold held) throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(url).timeout(TIMEOUT);
    request.POST(BodyPublishers.ofString(text));
    FenceHeaders.write(held.token(), request::header);
    var answer = HttpClient.newHttpClient().send(request.build(), BodyHandlers.ofString());
    return answer.statusCode() + " " + answer.body();
  }

  private void answer(HttpExchange request) throws IOException {
    try {
      print(request);
      say(request, 200, "printed");
    } catch (StaleTokenException stale) {
      say(request, 412, String.valueOf(stale.getMessage()));
    } catch (InvalidArgumentException unreadable) {
      say(request, 400, String.valueOf(unreadable.getMessage()));
    } catch (InterruptedException stopping) {
      say(request, 503, "the printer is being switched off");
    }
  }

  /** Checks the token and prints, as one atomic step. */
  private void print(HttpExchange request) throws IOException, InterruptedException {
    var text = new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    var token = FenceHeaders.require(request.getRequestHeaders()::getFirst);
    printer.call(token, () -> paper.add(text));
  }

  private static void say(HttpExchange request, int status, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    request.sendResponseHeaders(status, body.length);
    request.getResponseBody().write(body);
    request.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
