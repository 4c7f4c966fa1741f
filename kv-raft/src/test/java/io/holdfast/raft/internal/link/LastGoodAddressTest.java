package io.holdfast.raft.internal.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("extended")
class LastGoodAddressTest {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final Endpoint ONE = new Endpoint("node-1", 0);
  private static final Endpoint TWO = new Endpoint("node-2", 0);

  /** The JDK rejects this name without a query. */
  private static final InetSocketAddress UNKNOWN = InetSocketAddress.createUnresolved("[none", 1);

  private final AtomicInteger searches = new AtomicInteger();
  private final List<NettyLink> links = new ArrayList<>();
  private volatile InetSocketAddress listed;
  private InetSocketAddress lastGood;
  private InetSocketAddress spare;
  private NettyLink link;

  @BeforeEach
  void connectAndLoseThePeerAndItsName() throws Exception {
    var free = OwnAddress.choose().free(3);
    lastGood = free.get(1);
    spare = free.get(2);
    listed = lastGood;
    link = open(ONE, free.get(0));
    NettyLink peer = open(TWO, lastGood);
    awaitConnection();
    listed = UNKNOWN;
    peer.close();
    Eventually.until(LONG, "the disconnection", () -> !link.isConnected(TWO));
  }

  @AfterEach
  void close() {
    links.forEach(NettyLink::close);
  }

  @Test
  void shouldReconnectWhileTheNameDoesNotResolve() throws Exception {
    open(TWO, lastGood);
    awaitConnection();
  }

  @Test
  void shouldFollowTheNameOnceItResolvesAgain() throws Exception {
    awaitSearches();
    listed = open(TWO, spare).address();
    awaitConnection();
  }

  @Test
  void shouldReconnectWhileALookupHangs() throws Exception {
    open(TWO, lastGood);
    var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    var lookups = new AtomicInteger();
    var options = LinkOptions.of("ours", ONE, spare, to -> listed);
    var peer =
        new OutboundPeer(
            TWO,
            options,
            loops.next(),
            new Bootstrap().channel(NioSocketChannel.class),
            neverRun -> lookups.incrementAndGet());
    try {
      listed = lastGood;
      Eventually.until(LONG, "the connection", peer::isConnected);
      listed = UNKNOWN;
      peer.disconnect();
      Eventually.until(LONG, "the next connection", () -> lookups.get() > 0 && peer.isConnected());
      assertEquals(1, lookups.get());
    } finally {
      peer.close();
      loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"node-2:0\ntheirs\n", "node-3:0\nours\n"})
  void shouldForgetTheAddressOnceAnotherNodeAnswers(String answer) throws Exception {
    try (var stranger = new ServerSocket(lastGood.getPort(), 5, lastGood.getAddress())) {
      answerInquiry(stranger, answer);
      awaitSearches();
      stranger.setSoTimeout(1);
      assertThrows(SocketTimeoutException.class, stranger::accept);
    }
  }

  @Test
  void shouldSendNoHelloToAnEarlierRelease() throws Exception {
    try (var older = new ServerSocket(lastGood.getPort(), 5, lastGood.getAddress())) {
      answerInquiry(older, "");
      answerInquiry(older, "");
    }
  }

  private static void answerInquiry(ServerSocket server, String answer) throws IOException {
    server.setSoTimeout((int) LONG.toMillis());
    try (var peer = new RawPeer(server.accept())) {
      assertInstanceOf(LinkFrame.Request.class, peer.read());
      peer.write(
          new LinkFrame.Response(Inquiry.ID, BytesValue.of(ByteString.copyFromUtf8(answer))));
    }
  }

  private NettyLink open(Endpoint self, InetSocketAddress at) {
    var opened =
        NettyLink.open(
            LinkOptions.of(
                "ours",
                self,
                at,
                to -> {
                  searches.incrementAndGet();
                  return listed;
                }));
    links.add(opened);
    return opened;
  }

  private void awaitSearches() throws Exception {
    int before = searches.get();
    Eventually.until(LONG, "two searches", () -> searches.get() >= before + 2);
  }

  private void awaitConnection() throws Exception {
    Eventually.until(LONG, "the connection", () -> link.isConnected(TWO));
  }
}
