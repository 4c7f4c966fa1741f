package io.holdfast.kv.internal;

import io.holdfast.kv.BucketConfig;

/** Who may write to a bucket. It is stored under a metadata name that NATS reserves for servers. */
public enum BucketMode {
  /** Clients write to it. */
  NORMAL,
  /** It only receives the entries of its one source, with their revisions. */
  MIRROR,
  /** It accepts no writes, permanently. */
  SEALED;

  /** The metadata name. */
  public static final String KEY = "_nats.holdfast.mode";

  public static BucketMode of(BucketConfig config) {
    String mode = config.metadata().get(KEY);
    return SEALED.name().equals(mode)
        ? SEALED
        : MIRROR.name().equals(mode) && config.sources().size() == 1 ? MIRROR : NORMAL;
  }
}
