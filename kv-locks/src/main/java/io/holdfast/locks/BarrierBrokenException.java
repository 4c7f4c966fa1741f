package io.holdfast.locks;

import io.holdfast.kv.HoldfastException;

/** Thrown when a participant leaves a {@link CyclicBarrier} before all parties have arrived. */
public final class BarrierBrokenException extends HoldfastException {
  private static final long serialVersionUID = 1;

  private final String barrier;

  /**
   * Creates the exception.
   *
   * @param barrier the barrier name
   * @param why why the round broke
   */
  public BarrierBrokenException(String barrier, String why) {
    super("this round of barrier '" + barrier + "' is broken: " + why);
    this.barrier = barrier;
  }

  /** {@return the name of the barrier} */
  public String barrier() {
    return barrier;
  }
}
