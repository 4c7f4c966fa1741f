package io.holdfast.raft.internal.engine;

import io.holdfast.kv.HoldfastException;
import java.util.function.Supplier;

/**
 * Callbacks for a proposed entry, which must not block. Either {@link #committed} and {@link
 * Replica#apply} are called, in any order, or {@link #failed} is, possibly after {@link
 * #committed}.
 */
public interface Proposal {
  /**
   * Reports that the entry is in the leader's own log, so that no later proposal of its term can
   * commit without it. This call is optional, and can come after any other except {@link #notLed}.
   */
  default void stored() {}

  /** Reports that the entry is durable on a quorum, so the next can be proposed. */
  void committed();

  /**
   * Reports a failure.
   *
   * @param cause creates one exception per caller: an {@link io.holdfast.kv.IndeterminateException}
   *     unless the entry will definitely never apply
   */
  void failed(Supplier<? extends HoldfastException> cause);

  /**
   * Reports that the entry was not appended because this node is not leader, is transferring
   * leadership or has a full disk queue. It is safe to retry, here or on the next leader.
   */
  default void notLed(Supplier<? extends HoldfastException> cause) {
    failed(cause);
  }
}
