package io.holdfast.raft.internal.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class InquiryTest {
  private ServerSocket peer;
  private NettyLink link;

  @BeforeEach
  void open() throws IOException {
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    peer = new ServerSocket();
    peer.bind(anyPort);
    peer.setSoTimeout(20_000);
    link = NettyLink.open(LinkOptions.of("none", new Endpoint("node-1", 0), anyPort, to -> null));
  }

  @AfterEach
  void close() throws IOException {
    link.close();
    peer.close();
  }

  @Test
  void shouldRetryIfThePeerClosesTheConnection() throws Exception {
    var answer = inquire();
    drop();

    try (var second = new RawPeer(peer.accept())) {
      assertInstanceOf(LinkFrame.Request.class, second.read());
      second.write(
          new LinkFrame.Response(Inquiry.ID, BytesValue.of(ByteString.copyFromUtf8("token"))));
      assertEquals("token", answer.get());
    }
  }

  /** The first release closes the connection on every inquiry. */
  @Test
  void shouldGiveUpOnAPeerThatAlwaysCloses() throws Exception {
    var answer = inquire();
    for (int i = 0; i < 3; i++) {
      drop();
    }

    assertEquals("", answer.get());
  }

  private CompletableFuture<String> inquire() {
    return link.inquire((InetSocketAddress) peer.getLocalSocketAddress(), "join");
  }

  private void drop() throws IOException {
    try (var connection = new RawPeer(peer.accept())) {
      assertInstanceOf(LinkFrame.Request.class, connection.read());
    }
  }
}
