package io.holdfast.net.server.internal.connection;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.Z_Result;

/** A write completes while the event loop decides to pause. */
@JCStressTest
@Outcome(id = "true", expect = Expect.ACCEPTABLE, desc = "reading continues")
@Outcome(expect = Expect.FORBIDDEN, desc = "the connection stays paused")
@State
public class InputResumeTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Queue<Runnable> loop = new ConcurrentLinkedQueue<>();
  private final InputThrottle input = new InputThrottle(channel, loop::add);
  private final CompletableFuture<String> write = new CompletableFuture<>();

  @Actor
  public void read() {
    input.track(Integer.MAX_VALUE, write);
    input.afterFrame();
  }

  @Actor
  public void complete() {
    write.complete("written");
  }

  @Arbiter
  public void outcome(Z_Result result) {
    loop.forEach(Runnable::run);
    result.r1 = channel.config().isAutoRead();
  }
}
