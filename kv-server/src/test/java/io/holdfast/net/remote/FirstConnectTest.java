package io.holdfast.net.remote;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class FirstConnectTest {
  @Test
  void shouldRetryWhenTheOnlyServerDisconnectsDuringTheHandshake() throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (var fixture = new RemoteFixture();
        var front = new ServerSocket(0, 1, loopback)) {
      fixture.local().createBucket(BucketConfig.of("b")).put("k", "v");
      var options =
          RemoteOptions.to("nats://" + loopback.getHostAddress() + ":" + front.getLocalPort())
              .build();
      var connecting = new FutureTask<KeyValueStore>(() -> RemoteStore.connect(options));
      new Thread(connecting).start();

      try (Socket first = front.accept()) {
        first
            .getOutputStream()
            .write(
                "INFO {\"proto\":1,\"headers\":true,\"max_payload\":1024}\r\n".getBytes(US_ASCII));
        assertEquals('C', first.getInputStream().read());
      }

      try (Socket second = front.accept();
          var server = new Socket(loopback, URI.create(fixture.url()).getPort())) {
        forward(second, server);
        forward(server, second);
        try (KeyValueStore store = connecting.get()) {
          assertEquals("v", store.bucket("b").get("k").orElseThrow().value().utf8());
        }
      }
    }
  }

  private static void forward(Socket from, Socket to) {
    new Thread(
            () -> {
              try {
                from.getInputStream().transferTo(to.getOutputStream());
              } catch (IOException closed) {
                // The test has ended.
              }
            })
        .start();
  }
}
