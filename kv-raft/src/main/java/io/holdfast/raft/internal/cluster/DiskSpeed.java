package io.holdfast.raft.internal.cluster;

import java.util.Arrays;

/** How quickly a node syncs its log. */
public enum DiskSpeed {
  /** The node runs a release that does not report it. */
  UNKNOWN(0),
  /** No recent sync was delayed. */
  FAST(1),
  /** Neither slow enough to give up leadership, nor fast enough to receive it. */
  MODERATE(2),
  /** A current call, or most recent syncs, took too long. */
  SLOW(3);

  private final int code;

  DiskSpeed(int code) {
    this.code = code;
  }

  /** Returns the number that is sent to peers. */
  int code() {
    return code;
  }

  static DiskSpeed of(int code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findFirst().orElse(UNKNOWN);
  }
}
