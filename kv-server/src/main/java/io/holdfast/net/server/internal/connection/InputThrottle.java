package io.holdfast.net.server.internal.connection;

import io.netty.channel.Channel;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Stops reading from a client that does not read its replies, or that has too many unfinished
 * writes. One connection therefore cannot fill the write queue that all clients share.
 *
 * <p>Call it on the event loop. Only the counter is updated from other threads.
 */
public final class InputThrottle {
  private static final long MAX_WRITE_BYTES = 8 << 20;

  /** The minimum charge for a write, which limits their number to 2,048. */
  private static final int MIN_WRITE_BYTES = 4096;

  private final Channel channel;
  private final Executor loop;
  private final AtomicLong writeBytes = new AtomicLong();

  /** Creates the throttle of {@code channel}. {@code loop} runs tasks on its event loop. */
  public InputThrottle(Channel channel, Executor loop) {
    this.channel = channel;
    this.loop = loop;
  }

  /** Counts a write of {@code bytes} until it completes. */
  public void track(int bytes, CompletionStage<?> write) {
    long charge = Math.max(MIN_WRITE_BYTES, bytes);
    writeBytes.addAndGet(charge);
    write.whenComplete((result, failure) -> {
      long before = writeBytes.getAndAdd(-charge);
      if (before >= MAX_WRITE_BYTES && before - charge < MAX_WRITE_BYTES) {
        loop.execute(this::resumeIfPossible);
      }
    });
  }

  /**
   * Pauses if a limit is reached. This happens only after a frame was read: otherwise a long
   * listing, which refills the backlog at once, would keep lease renewals unread.
   */
  public void afterFrame() {
    if (isOverLimit()) {
      channel.config().setAutoRead(false);
    }
  }

  /** Resumes reading unless a limit is still reached. */
  public void resumeIfPossible() {
    if (!isOverLimit()) {
      channel.config().setAutoRead(true);
    }
  }

  /** Returns whether the client's frames are left unread. */
  public boolean isPaused() {
    return !channel.config().isAutoRead();
  }

  private boolean isOverLimit() {
    return !channel.isWritable() || writeBytes.get() >= MAX_WRITE_BYTES;
  }
}
