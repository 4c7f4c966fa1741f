package io.holdfast.net.server.internal.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.net.server.internal.connection.ListenAddress;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HttpListenerTest {
  @Test
  void shouldCloseItsConnectionsWhileItsThreadIsBusy() throws Exception {
    var accepted = new CompletableFuture<Void>();
    var service =
        new StreamService() {
          @Override
          public void handle(Exchange exchange) {
            accepted.complete(null);
          }

          @Override
          public Answer error(int status, String message) {
            return Answer.text(status, message);
          }
        };
    var address =
        new ListenAddress(
            "HTTP", "127.0.0.1", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    var limits = new HttpListener.Limits(1, Duration.ofMinutes(1), null);
    var listener = HttpListener.bind(address, limits, null, service);
    try (listener;
        var client = new Socket(listener.address().getAddress(), listener.address().getPort())) {
      client.setSoTimeout(10_000);
      client.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      accepted.get(10, TimeUnit.SECONDS);
      keepBusy((EventLoopGroup) listener.executor());

      listener.close();

      assertEquals(-1, client.getInputStream().read());
    }
  }

  /** Makes the shutdown begin while the loop runs tasks. */
  private static void keepBusy(EventLoopGroup loop) {
    if (!loop.isShuttingDown()) {
      loop.execute(() -> keepBusy(loop));
    }
  }
}
