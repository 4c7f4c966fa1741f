package io.holdfast.raft.internal.engine;

import io.holdfast.kv.UnavailableException;
import java.util.function.Supplier;

/** Receives the result of a ReadIndex request once. Methods must not block. */
public interface ReadConfirmation {
  /** Reports that all writes acknowledged before the request are applied locally. */
  void confirmed();

  /** Reports a failure. {@code cause} creates one exception per caller. */
  void failed(Supplier<UnavailableException> cause);
}
