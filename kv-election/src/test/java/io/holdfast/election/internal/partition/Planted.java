package io.holdfast.election.internal.partition;

/** A task's failure. It has no stack trace, because simulations log thousands. */
public final class Planted extends Exception {
  private static final long serialVersionUID = 1;

  public Planted() {
    super("planted", null, false, false);
  }
}
