package io.holdfast.net.server.internal.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.net.tls.TlsOptions;
import io.holdfast.simulation.support.TestAuthority;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A handshake whose computation waits in the server's queue. */
@Tag("G35")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
public class TlsGateTest {
  private final List<Runnable> queued = new ArrayList<>();
  private ServerTls tls;
  private EmbeddedChannel channel;

  @BeforeAll
  void issue(@TempDir Path folder) {
    var authority = TestAuthority.in(folder).issue("server", "CN=server", "DNS:localhost");
    tls =
        ServerTls.load(TlsOptions.of(authority.certificateOf("server"), authority.keyOf("server")));
  }

  @BeforeEach
  void sendClientHello() throws Exception {
    queued.clear();
    channel = new EmbeddedChannel(new TlsGate(tls, new QueueingConnection()));
    channel.freezeTime();
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    var hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), hello);
    channel.writeInbound(Unpooled.wrappedBuffer(hello.flip()));
    assertEquals(1, queued.size());
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  @Test
  void shouldNotCountServerQueueingTimeTowardTheHandshakeTimeout() {
    advance(4);
    assertTrue(channel.isOpen());

    queued.get(0).run();
    channel.runPendingTasks();
    assertFalse(channel.outboundMessages().isEmpty(), "no server hello");
    advance(1);
    assertTrue(channel.isOpen());

    advance(2);
    assertFalse(channel.isOpen());
  }

  @Test
  void shouldDisconnectAClientThatSendsTooMuchWhileItsHandshakeIsQueued() {
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[100_000]));

    assertFalse(channel.isOpen());
  }

  private void advance(int seconds) {
    channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
    channel.runPendingTasks();
  }

  private final class QueueingConnection implements TlsGate.Connection {
    @Override
    public void greet() {}

    @Override
    public void refuse(@Nullable String text) {
      var _ = channel.close();
    }

    @Override
    public void compute(Runnable step) {
      queued.add(step);
    }
  }
}
