package io.holdfast.spring.internal.hold;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The fence of an open transaction. A transaction that suspends that one would wait for it at the
 * same row, and so relies on this fence instead, if it can. Thread-safe.
 */
public final class TakenFence {
  public final GuardedTransaction transaction;

  /** Spring's holder of the JDBC or R2DBC connection. */
  public final Object connection;

  /** Orders the fences and savepoints of the transaction. */
  final long number;

  private @Nullable Object check;

  TakenFence(GuardedTransaction transaction, Object connection, long number) {
    this.transaction = transaction;
    this.connection = connection;
    this.number = number;
  }

  /** Returns the check that all relying transactions share, which is created on first use. */
  public synchronized <T> T check(Class<T> type, Function<TakenFence, T> create) {
    if (check == null) {
      check = create.apply(this);
    }
    return type.cast(check);
  }
}
