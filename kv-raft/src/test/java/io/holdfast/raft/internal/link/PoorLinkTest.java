package io.holdfast.raft.internal.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.holdfast.simulation.support.FaultProxy;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the peer transport over links that are thin or drop large packets. */
@Tag("extended")
@Timeout(120)
class PoorLinkTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Endpoint SENDER = new Endpoint("node-6", 0);
  private static final Endpoint RECEIVER = new Endpoint("node-7", 0);
  private static final InetSocketAddress ANY =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final BytesValue SMALL = bytes(1);
  private static final BytesValue LARGE = bytes(300_000);
  private static final long MEGABIT = 125_000;

  private final NettyLink receiver =
      NettyLink.open(LinkOptions.of("c", RECEIVER, ANY, peer -> ANY));
  private final FaultProxy proxy = new FaultProxy(receiver.address());
  private final NettyLink sender = open(proxy.address(), SECOND);

  @BeforeEach
  void connect() throws Exception {
    receiver.serve((request, answer) -> answer.accept(SMALL));
    Eventually.until(LONG, "a connection", () -> sender.isConnected(RECEIVER));
  }

  @AfterEach
  void close() {
    sender.close();
    receiver.close();
    proxy.close();
  }

  @Test
  void shouldWaitForAReplyThatIsArriving() throws Exception {
    receiver.serve((request, answer) -> answer.accept(LARGE));
    proxy.throttle(MEGABIT);

    assertEquals(LARGE, send(sender, SMALL, LONG).get());
  }

  @Test
  void shouldCloseAConnectionOnWhichARequestTrickles() {
    proxy.throttle(MEGABIT / 8);

    assertTrue(failureOf(send(sender, LARGE, LONG)).toString().contains("was lost"));
  }

  @Test
  void shouldCloseAConnectionOnWhichAReplyTrickles() {
    receiver.serve((request, answer) -> answer.accept(LARGE));
    proxy.throttle(MEGABIT / 8);

    assertTrue(failureOf(send(sender, SMALL, LONG)).toString().contains("was lost"));
  }

  @Test
  void shouldNotLetAFastStartExcuseATrickle() throws Exception {
    var progress = new FrameProgress();
    var channel = new EmbeddedChannel(progress);

    // At the minimum rate, these bytes would last for over two minutes.
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[4_000_000]));

    assertTrue(channel.finishAndReleaseAll());
    Eventually.until(LONG, "the end of the progress", () -> !progress.isMoving());
  }

  @Test
  void shouldExtendOnlyTheTransfersThatAreStillOnTheirWay() throws Exception {
    BytesValue ignored = bytes(5_000);
    receiver.serve((request, answer) -> {
      if (!request.equals(ignored)) {
        answer.accept(SMALL);
      }
    });
    proxy.throttle(MEGABIT);

    var delivered = send(sender, ignored, SECOND);
    var moving = send(sender, bytes(400_000), SECOND);
    var queued = send(sender, bytes(10_000), SECOND);
    var question = send(sender, SMALL, SECOND);

    assertInstanceOf(InvokeTimeoutException.class, failureOf(delivered));
    assertFalse(moving.isDone());
    assertInstanceOf(InvokeTimeoutException.class, failureOf(question));
    assertEquals(SMALL, moving.get());
    assertEquals(SMALL, queued.get());
  }

  @Test
  void shouldGiveOnlyAReplacementConnectionTimeToProbeTheMtu() throws Exception {
    proxy.dropLargeRequests(Duration.ofMillis(3_200));

    assertInstanceOf(RemotingException.class, failureOf(send(sender, bytes(3_000), LONG)));
    awaitReplacement();
    assertEquals(SMALL, send(sender, bytes(3_000), LONG).get());
  }

  @Test
  void shouldNameTheMtuOnceTheReplacementStallsToo() throws Exception {
    proxy.dropLargeRequests(Duration.ofHours(1));
    try (var log = new LogText()) {
      assertInstanceOf(RemotingException.class, failureOf(send(sender, bytes(3_000), LONG)));
      awaitReplacement();
      assertEquals(0, log.lines("check the MTU"), log.all());

      assertInstanceOf(RemotingException.class, failureOf(send(sender, bytes(3_000), LONG)));
      Eventually.until(LONG, "the warning", () -> log.lines("check the MTU") == 1);
      assertEquals(1, log.lines("may have been paused"), log.all());
    }
  }

  @Test
  void shouldKeepAMovingTransferWhenTheHeartbeatConnectionIsLost() throws Exception {
    try (var peer = new ServerSocket(0, 2, InetAddress.getLoopbackAddress());
        var link = open((InetSocketAddress) peer.getLocalSocketAddress(), Duration.ofMinutes(5))) {
      assertFalse(link.isConnected(RECEIVER));
      try (var bulk = welcome(peer)) {
        RawPeer urgent = welcome(peer);
        Eventually.until(LONG, "a connection", () -> link.isConnected(RECEIVER));
        var first = send(link, SMALL, LONG);
        var transfer = send(link, bytes(5_000), LONG);
        assertInstanceOf(LinkFrame.Request.class, bulk.read());
        bulk.write(ProgressNotice.after(1));
        bulk.write(new LinkFrame.Response(1, SMALL));
        assertEquals(SMALL, first.get());

        urgent.close();
        welcome(peer).close();
        bulk.write(new LinkFrame.Response(2, SMALL));

        assertEquals(SMALL, transfer.get());
      }
    }
  }

  private void awaitReplacement() throws Exception {
    Eventually.until(
        LONG,
        "a replacement",
        () -> send(sender, SMALL, LONG).handle((reply, failure) -> failure == null).join());
  }

  private static RawPeer welcome(ServerSocket listener) throws IOException {
    var peer = new RawPeer(listener.accept());
    assertInstanceOf(LinkFrame.Hello.class, peer.read());
    peer.write(new LinkFrame.Welcome());
    return peer;
  }

  private static NettyLink open(InetSocketAddress to, Duration stalledAfter) {
    return NettyLink.open(LinkOptions.of("c", SENDER, ANY, peer -> to).stalledAfter(stalledAfter));
  }

  private static CompletableFuture<Object> send(
      NettyLink link, BytesValue request, Duration timeout) {
    var result = new CompletableFuture<Object>();
    try {
      link.send(
          RECEIVER,
          request,
          (reply, failure) -> {
            if (failure == null) {
              result.complete(reply);
            } else {
              result.completeExceptionally(failure);
            }
          },
          timeout);
    } catch (RemotingException notSent) {
      result.completeExceptionally(notSent);
    }
    return result;
  }

  private static Throwable failureOf(CompletableFuture<Object> result) {
    return Objects.requireNonNull(assertThrows(ExecutionException.class, result::get).getCause());
  }

  private static BytesValue bytes(int count) {
    return BytesValue.of(ByteString.copyFrom(new byte[count]));
  }
}
