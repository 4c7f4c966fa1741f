package io.holdfast.raft.internal.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.StringValue;
import io.holdfast.kv.internal.logging.LogLimit;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class InboundPeerTest {
  private static final Endpoint ONE = new Endpoint("node-1", 0);
  private static final Endpoint TWO = new Endpoint("node-2", 0);

  private static void refuse(Runnable task) {
    throw new OutOfMemoryError("unable to create native thread");
  }

  @Test
  void shouldAnswerAPeerWhenNoThreadIsAvailable() {
    PeerRequests echo = (request, answer) -> answer.accept(request);
    var options = LinkOptions.of("cluster", ONE, new InetSocketAddress(0), peer -> null);
    var channel =
        new EmbeddedChannel(
            new InboundPeer(
                options,
                () -> echo,
                InboundPeerTest::refuse,
                new LogLimit.PerKey(() -> LogLimit.oncePerMinute(System::nanoTime))));
    channel.writeInbound(new LinkFrame.Hello(FrameFormat.VERSION, "cluster", TWO, ONE));
    assertInstanceOf(LinkFrame.Welcome.class, channel.readOutbound());

    channel.writeInbound(new LinkFrame.Request(7, StringValue.of("a heartbeat")));

    assertEquals(new LinkFrame.Response(7, StringValue.of("a heartbeat")), channel.readOutbound());
  }
}
