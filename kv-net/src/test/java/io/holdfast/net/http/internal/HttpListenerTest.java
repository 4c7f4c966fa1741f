package io.holdfast.net.http.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.net.ListenAddress;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HttpListenerTest {
  @Test
  void shouldCloseItsConnectionsWhileItsThreadIsBusy() throws Exception {
    var accepted = new CompletableFuture<Void>();
    HttpListener.Handlers handlers =
        tooMany -> {
          accepted.complete(null);
          return new ChannelInboundHandlerAdapter();
        };
    var address =
        new ListenAddress(
            "HTTP", "127.0.0.1", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    var listener = HttpListener.bind(address, 1, handlers);
    try (listener;
        var client = new Socket(listener.address().getAddress(), listener.address().getPort())) {
      client.setSoTimeout(10_000);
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
