package io.holdfast.spring.internal.hold;

import io.holdfast.locks.internal.hold.ReleasedLocks;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The guarded transactions of one thread or reactive pipeline: the current one and those that it
 * has suspended. Thread-safe.
 */
public final class OpenTransactions {
  /** The queue of the concurrent calls in these transactions. */
  final Turns turns = new Turns();

  /** The locks that the application has released in these transactions. */
  public final ReleasedLocks released = new ReleasedLocks();

  private final List<GuardedTransaction> open = new CopyOnWriteArrayList<>();

  public GuardedTransaction begin(List<?> connections) {
    var transaction = new GuardedTransaction(this, connections);
    open.add(transaction);
    return transaction;
  }

  public List<GuardedTransaction> list() {
    return open;
  }

  /** Enters the grant that an enclosing call or an open transaction has for a lock, if any. */
  public static @Nullable Grant reenter(
      Grant.Key key, @Nullable Call innermost, @Nullable OpenTransactions transactions) {
    Call holder = Call.holding(innermost, key);
    if (holder != null && holder.grant().tryEnter()) {
      return holder.grant();
    }
    if (transactions != null) {
      for (GuardedTransaction transaction : transactions.open) {
        Grant kept = transaction.kept(key);
        if (kept != null && kept.tryEnter()) {
          return kept;
        }
      }
    }
    return null;
  }
}
