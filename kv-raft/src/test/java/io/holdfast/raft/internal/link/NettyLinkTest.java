package io.holdfast.raft.internal.link;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import io.holdfast.kv.UnavailableException;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import io.netty.buffer.Unpooled;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("extended")
class NettyLinkTest {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final Endpoint ONE = new Endpoint("node-1", 0);
  private static final Endpoint TWO = new Endpoint("node-2", 0);

  private final Map<Endpoint, InetSocketAddress> addresses = new ConcurrentHashMap<>();
  private final List<NettyLink> open = new ArrayList<>();

  @AfterEach
  void close() {
    open.forEach(NettyLink::close);
  }

  @Test
  void shouldCarryRequestsAndAnswers() throws Exception {
    var one = link(ONE);
    link(TWO).serve((request, answer) -> answer.accept(voteOf(request)));
    connect(one, TWO);

    assertEquals(7, termOf(ask(one, TWO, vote(7), LONG).get(20, TimeUnit.SECONDS)));
  }

  @Test
  void shouldFreeThePortForEveryThreadThatCloses() throws Exception {
    assumeTrue(Epoll.isAvailable(), "NIO frees a port only at its next selection");
    var address = OwnAddress.choose().free(1).get(0);
    for (int i = 0; i < 100; i++) {
      var link = NettyLink.open(LinkOptions.of("c", ONE, address, addresses::get));
      var started = new CountDownLatch(1);
      var other =
          CompletableFuture.runAsync(() -> {
            started.countDown();
            link.close();
          });
      started.await();

      link.close();

      assertDoesNotThrow(
          () -> new ServerSocket(address.getPort(), 1, address.getAddress()).close());
      other.get();
    }
  }

  @Test
  void shouldHandleRequestsInTheOrderTheyWereSent() throws Exception {
    int many = 2_000;
    var seen = Collections.synchronizedList(new ArrayList<Long>());
    var one = link(ONE);
    link(TWO)
        .serve((request, answer) -> {
          seen.add(((RpcRequests.RequestVoteRequest) request).getTerm());
          answer.accept(voteOf(request));
        });
    connect(one, TWO);

    CompletableFuture<Message> last = new CompletableFuture<>();
    for (long term = 0; term < many; term++) {
      last = ask(one, TWO, vote(term), LONG);
    }
    last.get(20, TimeUnit.SECONDS);

    assertEquals(LongStream.range(0, many).boxed().toList(), seen);
  }

  @Test
  void shouldAnswerQuickRequestsWhileOthersWaitInOrder() throws Exception {
    var disk = new CompletableFuture<Void>();
    var seen = Collections.synchronizedList(new ArrayList<Long>());
    var one = link(ONE);
    link(TWO)
        .serve(
            new PeerRequests() {
              @Override
              public void handle(Message request, Consumer<Message> answer) {
                if (!isQuick(request)) {
                  disk.join();
                  seen.add(termOf(voteOf(request)));
                }
                answer.accept(voteOf(request));
              }

              @Override
              public boolean isQuick(Message request) {
                return termOf(voteOf(request)) == 1_000;
              }
            });
    connect(one, TWO);
    CompletableFuture<Message> last = new CompletableFuture<>();
    for (long term = 0; term < 1_000; term++) {
      last = ask(one, TWO, vote(term), LONG);
    }
    try {
      ask(one, TWO, vote(1_000), LONG).get(20, TimeUnit.SECONDS);
    } finally {
      disk.complete(null);
    }
    last.get(20, TimeUnit.SECONDS);
    assertEquals(LongStream.range(0, 1_000).boxed().toList(), seen);
  }

  @Test
  void shouldTimeOutAnUnansweredRequest() throws Exception {
    var one = link(ONE);
    link(TWO).serve((request, answer) -> {});
    connect(one, TWO);

    var asked = ask(one, TWO, vote(1), Duration.ofMillis(100));

    assertInstanceOf(InvokeTimeoutException.class, failureOf(asked));
  }

  @Test
  void shouldFailARequestToANodeThatDoesNotServeYet() throws Exception {
    var one = link(ONE);
    link(TWO);
    connect(one, TWO);

    assertInstanceOf(RemotingException.class, failureOf(ask(one, TWO, vote(1), LONG)));
  }

  @Test
  void shouldFailPendingRequestsOnDisconnectAndReconnect() throws Exception {
    var one = link(ONE);
    var two = link(TWO);
    var asked = new LinkedBlockingQueue<Long>();
    two.serve((request, answer) -> asked.add(1L));
    connect(one, TWO);
    var underWay = ask(one, TWO, vote(1), LONG);
    asked.take();

    two.close();

    assertInstanceOf(RemotingException.class, failureOf(underWay));
    var again = link(TWO);
    again.serve((request, answer) -> answer.accept(voteOf(request)));
    connect(one, TWO);
    assertEquals(9, termOf(ask(one, TWO, vote(9), LONG).get(20, TimeUnit.SECONDS)));
  }

  @Test
  void shouldReportAnUnreachablePeerAtOnce() {
    var one = link(ONE);

    assertThrows(RemotingException.class, () -> ask(one, TWO, vote(1), LONG));
  }

  @Test
  void shouldFailAllRequestsToAPeerWhenItsPriorityConnectionStalls() throws Exception {
    var large = bytes(30_000_000);
    try (var silent = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
      addresses.put(TWO, (InetSocketAddress) silent.getLocalSocketAddress());
      var one = keep(NettyLink.open(options("cluster", ONE).stalledAfter(Duration.ofSeconds(1))));
      assertFalse(one.isConnected(TWO), "before it was looked for");
      try (var bulk = welcome(silent);
          var urgent = welcome(silent)) {
        connect(one, TWO);
        var vote = ask(one, TWO, vote(1), LONG);
        // Its own timeout is longer than this test waits.
        var entries = ask(one, TWO, large, LONG);

        assertInstanceOf(RemotingException.class, failureOf(vote));
        assertInstanceOf(RemotingException.class, failureOf(entries));
        assertNotNull(urgent.read());
        LinkFrame frame = bulk.read();
        while (frame instanceof LinkFrame.Ping) { // sent if the connection was idle at first
          frame = bulk.read();
        }
        assertNull(frame, "it is still open, or brought everything");
      }
    }
  }

  /** As after a certificate has expired: heartbeats alone would keep a leader that is of no use. */
  @Test
  void shouldTreatAPeerAsDownWhenItRefusesAReplicationConnection() throws Exception {
    try (var peer = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
      addresses.put(TWO, (InetSocketAddress) peer.getLocalSocketAddress());
      // Keeps the urgent connection from being closed for silence.
      var one = keep(NettyLink.open(options("cluster", ONE).stalledAfter(Duration.ofMinutes(5))));
      assertFalse(one.isConnected(TWO), "before it was looked for");
      RawPeer urgent;
      try (var bulk = welcome(peer)) {
        assertNotNull(bulk);
        urgent = welcome(peer);
        connect(one, TWO);
      }
      try (urgent) {
        peer.accept().close();

        while (urgent.read() != null) {
          // It may have sent a liveness probe.
        }
        Eventually.until(LONG, "the peer to be gone", () -> !one.isConnected(TWO));
      }
    }
  }

  /** A peer whose cluster has not formed accepts only greetings, and may answer them slowly. */
  @Test
  void shouldSendOnlyTheHandshakeUntilItIsAccepted() throws Exception {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      addresses.put(TWO, (InetSocketAddress) silent.getLocalSocketAddress());
      var one = keep(NettyLink.open(options("cluster", ONE).stalledAfter(Duration.ofMillis(200))));
      assertFalse(one.isConnected(TWO), "before it was looked for");
      try (var peer = new RawPeer(silent.accept())) {
        assertInstanceOf(LinkFrame.Hello.class, peer.read());
        assertNull(peer.read(), "until the connection has stalled");
      }
      assertFalse(one.isConnected(TWO));
    }
  }

  @Test
  void shouldRepeatTheHandshakeUntilTheClusterIsBootstrapped() throws Exception {
    try (var waiting = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      addresses.put(TWO, (InetSocketAddress) waiting.getLocalSocketAddress());
      var one = link(ONE);
      assertFalse(one.isConnected(TWO), "before it was looked for");
      try (var peer = new RawPeer(waiting.accept())) {
        assertInstanceOf(LinkFrame.Hello.class, peer.read());
        peer.write(new LinkFrame.NotYet());
        assertInstanceOf(LinkFrame.Hello.class, peer.read());
        assertFalse(one.isConnected(TWO));
        peer.write(new LinkFrame.Welcome());
        RawPeer second = welcome(waiting);
        connect(one, TWO);
        second.close();
      }
    }
  }

  @Test
  void shouldNotConnectToRemovedNodes() throws Exception {
    try (var peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      addresses.put(TWO, (InetSocketAddress) peer.getLocalSocketAddress());
      var removed = new AtomicBoolean();
      var one =
          keep(
              NettyLink.open(
                  options("cluster", ONE).refusing(who -> removed.get() ? "removed" : null)));
      assertFalse(one.isConnected(TWO), "before it was looked for");
      peer.accept().close();
      Socket again = peer.accept();

      removed.set(true);
      again.close();

      peer.setSoTimeout(500); // it comes again after 200 ms at the latest
      assertThrows(SocketTimeoutException.class, peer::accept);
      assertFalse(one.isConnected(TWO));
      assertThrows(SocketTimeoutException.class, peer::accept);
    }
  }

  /** Accepts the next connection in the role of the expected peer. */
  private static RawPeer welcome(ServerSocket by) throws IOException {
    var peer = new RawPeer(by.accept());
    assertInstanceOf(LinkFrame.Hello.class, peer.read());
    peer.write(new LinkFrame.Welcome());
    return peer;
  }

  @Test
  void shouldWaitLongerForALargeRequestThanForASmallOne() throws Exception {
    var one = link(ONE);
    var two = link(TWO);
    var late = new LinkedBlockingQueue<Runnable>();
    two.serve((request, answer) -> late.add(() -> answer.accept(request)));
    connect(one, TWO);
    Duration timeout = Duration.ofMillis(200);

    // Simulates a slow link. The small request that was sent first times out meanwhile.
    var small = ask(one, TWO, bytes(1), timeout);
    var large = ask(one, TWO, bytes(20_000_000), timeout);

    assertInstanceOf(InvokeTimeoutException.class, failureOf(small));
    late.take().run();
    late.take().run();
    assertEquals(bytes(20_000_000), large.get(20, TimeUnit.SECONDS));
  }

  private static Message bytes(int count) {
    return BytesValue.of(ByteString.copyFrom(new byte[count]));
  }

  /** A leader that is silent for the transfer of a large entry would lose its leadership. */
  @Test
  void shouldSendAHeartbeatAheadOfLargeRequests() throws Exception {
    var one = link(ONE);
    var two = link(TWO);
    var entered = new CountDownLatch(1);
    var heartbeatSeen = new CountDownLatch(1);
    two.serve((request, answer) -> {
      if (request instanceof BytesValue) {
        entered.countDown();
        awaitQuietly(heartbeatSeen);
      } else {
        heartbeatSeen.countDown();
      }
      answer.accept(request);
    });
    connect(one, TWO);

    var large = ask(one, TWO, bytes(1), LONG);
    assertTrue(entered.await(20, TimeUnit.SECONDS));
    ask(one, TWO, vote(1), LONG).get(20, TimeUnit.SECONDS);

    assertEquals(bytes(1), large.get(20, TimeUnit.SECONDS));
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      assertTrue(latch.await(LONG.toSeconds(), TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void shouldLogADisconnectAndAReconnectOnceEach() throws Exception {
    // A unique name, because links of other tests may still log that they have closed.
    var self = new Endpoint("node-5", 0);
    try (var log = new LogText()) {
      var one = link(self);
      var two = link(TWO);
      connect(one, TWO);

      two.close();
      Eventually.until(LONG, "still there", () -> !one.isConnected(TWO));
      // Several attempts later.
      try (var refused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        addresses.put(TWO, (InetSocketAddress) refused.getLocalSocketAddress());
        for (int attempt = 0; attempt < 3; attempt++) {
          refused.accept().close();
        }
      }
      link(TWO);
      connect(one, TWO);

      String back = "Connected from node-5:0 to node-2:0";
      Eventually.until(LONG, "told that it is back", () -> log.lines(back) > 1);
      assertEquals(2, log.lines(back), log.all());
      String gone = "Lost the connection from node-5:0 to node-2:0";
      assertEquals(1, log.lines(gone), log.all());
    }
  }

  @Test
  void shouldRefuseANodeOfAnotherCluster() throws IOException {
    assertRefused(new LinkFrame.Hello(FrameFormat.VERSION, "other", TWO, ONE), "'other'");
  }

  @Test
  void shouldRejectAConnectionMeantForAnotherNode() throws IOException {
    var three = new Endpoint("node-3", 0);
    assertRefused(new LinkFrame.Hello(FrameFormat.VERSION, "cluster", TWO, three), "node-3");
  }

  @Test
  void shouldRejectAConnectionToAReplacedNodeAndReportItsReplacement() throws IOException {
    try (var peer = RawPeer.connect(link(new Endpoint("node-1", 3)).address())) {
      peer.write(new LinkFrame.Hello(FrameFormat.VERSION, "cluster", TWO, ONE));

      var refusal = assertInstanceOf(LinkFrame.Refusal.class, peer.read());
      assertEquals("node-1:0 was replaced by node-1:3", refusal.reason());
    }
  }

  @Test
  void shouldRejectAPeerWithTheSameNodeNumber() throws IOException {
    assertRefused(
        new LinkFrame.Hello(FrameFormat.VERSION, "cluster", ONE, ONE), "its own identity");
  }

  @Test
  @Tag("G19")
  void shouldRejectAPeerWithAnotherProtocolVersion() throws IOException {
    assertRefused(new LinkFrame.Hello(FrameFormat.VERSION + 1, "cluster", TWO, ONE), "version 2");
  }

  private void assertRefused(LinkFrame.Hello hello, String why) throws IOException {
    var one = link(ONE);
    try (var peer = RawPeer.connect(one.address())) {
      peer.write(hello);

      var refusal = assertInstanceOf(LinkFrame.Refusal.class, peer.read());
      assertTrue(refusal.reason().contains(why), refusal.reason());
      assertNull(peer.read(), "the connection is still open");
    }
  }

  @Test
  void shouldExecuteNothingBeforeTheHandshake() throws IOException {
    var asked = new LinkedBlockingQueue<Message>();
    var one = link(ONE);
    one.serve((request, answer) -> asked.add(request));
    try (var peer = RawPeer.connect(one.address())) {
      peer.write(new LinkFrame.Request(1, vote(1)));

      assertNull(peer.read(), "the connection is still open");
      assertTrue(asked.isEmpty());
    }
  }

  @Test
  void shouldCloseOnlyTheConnectionThatSendsAMalformedFrame() throws Exception {
    var one = link(ONE);
    one.serve((request, answer) -> answer.accept(voteOf(request)));
    var two = link(TWO);
    connect(two, ONE);
    try (var peer = RawPeer.connect(one.address());
        var large = RawPeer.connect(one.address())) {
      peer.write(Unpooled.wrappedBuffer(new byte[] {0, 0, 0, 5, 1, 2, 3, 4, 5}));
      large.write(Unpooled.wrappedBuffer(new byte[] {127, 0, 0, 0, 1, 2, 3, 4, 5}));

      assertNull(peer.read(), "the connection is still open");
      assertNull(large.read(), "the connection is still open");
    }
    assertEquals(3, termOf(ask(two, ONE, vote(3), LONG).get(20, TimeUnit.SECONDS)));
  }

  @Test
  void shouldNameTheAddressThatCannotBeBound() {
    var taken = link(ONE).address();
    var options = LinkOptions.of("cluster", TWO, taken, addresses::get);

    var refused = assertThrows(UnavailableException.class, () -> NettyLink.open(options));

    assertTrue(
        String.valueOf(refused.getMessage()).contains(Integer.toString(taken.getPort())),
        refused.getMessage());
  }

  private LinkOptions options(String cluster, Endpoint self) {
    return LinkOptions.of(
        cluster, self, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), addresses::get);
  }

  private NettyLink link(Endpoint self) {
    var link = keep(NettyLink.open(options("cluster", self)));
    addresses.put(self, link.address());
    return link;
  }

  private NettyLink keep(NettyLink link) {
    open.add(link);
    return link;
  }

  private static void connect(NettyLink link, Endpoint to) throws Exception {
    Eventually.until(LONG, "a connection to " + to, () -> link.isConnected(to));
  }

  private static CompletableFuture<Message> ask(
      NettyLink link, Endpoint to, Message request, Duration timeout) throws RemotingException {
    var answer = new CompletableFuture<Message>();
    link.send(to, request, new FutureCallback(answer, null), timeout);
    return answer;
  }

  private static Throwable failureOf(CompletableFuture<Message> asked)
      throws InterruptedException, TimeoutException {
    try {
      throw new AssertionError("answered: " + asked.get(20, TimeUnit.SECONDS));
    } catch (ExecutionException failed) {
      return Objects.requireNonNull(failed.getCause());
    }
  }

  private static RpcRequests.RequestVoteRequest vote(long term) {
    return RpcRequests.RequestVoteRequest.newBuilder()
        .setGroupId("g")
        .setServerId("node-1:0")
        .setPeerId("node-2:0")
        .setTerm(term)
        .setLastLogTerm(0)
        .setLastLogIndex(0)
        .setPreVote(true)
        .build();
  }

  private static Message voteOf(Message request) {
    return RpcRequests.RequestVoteResponse.newBuilder()
        .setTerm(((RpcRequests.RequestVoteRequest) request).getTerm())
        .setGranted(true)
        .build();
  }

  private static long termOf(Message answer) {
    return ((RpcRequests.RequestVoteResponse) answer).getTerm();
  }
}
