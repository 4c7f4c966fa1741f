package io.holdfast.raft.internal.link;

import java.time.Duration;

/**
 * Reports to the sender that part of a request has arrived. The sender cannot see that itself: its
 * bytes vanish into socket buffers and proxies, and its pings wait behind them.
 *
 * <p>On the wire it is the failure of a request with a negative ID, which releases before 0.9.0
 * ignore.
 */
final class ProgressNotice {
  /** The minimum time between two notices, well below any timeout. */
  static final Duration INTERVAL = Duration.ofMillis(200);

  private ProgressNotice() {}

  /** Creates the notice for the request that follows {@code lastComplete}, which may be 0. */
  static LinkFrame.Failure after(long lastComplete) {
    return new LinkFrame.Failure(~lastComplete, "");
  }

  static boolean is(LinkFrame.Failure frame) {
    return frame.id() < 0;
  }

  /** Returns the ID of the last request that the peer has received in full. */
  static long lastComplete(LinkFrame.Failure notice) {
    return ~notice.id();
  }
}
