package io.holdfast.cli.support;

/** The distances of a node's other ports from its client port, as in NATS: 4222, 6222, 8222. */
public final class PortOffsets {
  public static final int PEER = 2000;
  public static final int HTTP = 4000;

  private PortOffsets() {}
}
