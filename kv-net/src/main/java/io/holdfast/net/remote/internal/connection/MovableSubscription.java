package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.UnavailableException;
import io.holdfast.net.remote.internal.connection.Transport.Incoming;
import io.holdfast.net.remote.internal.connection.Transport.Subscription;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A subscription that moves to the current connection when that is replaced.
 *
 * <p>Thread-safe. The current connection is read under this object's lock, so concurrent calls of
 * {@link #resubscribe} cannot subscribe twice or return to an old connection.
 */
final class MovableSubscription implements Subscription {
  private final Supplier<Transport> current;
  private final String subject;
  private final Consumer<Incoming> receiver;
  private @Nullable Transport transport;
  private @Nullable Subscription subscription;
  private boolean closed;

  MovableSubscription(Supplier<Transport> current, String subject, Consumer<Incoming> receiver) {
    this.current = current;
    this.subject = subject;
    this.receiver = receiver;
  }

  /** Moves the subscription to the current connection. */
  synchronized void resubscribe() {
    Transport now = current.get();
    if (closed || now == transport) {
      return;
    }
    unsubscribe();
    try {
      subscription = now.subscribe(subject, receiver);
      transport = now;
    } catch (UnavailableException ended) {
      // The connection has closed; this method runs again for its replacement.
    }
  }

  private void unsubscribe() {
    if (subscription != null) {
      subscription.close();
      subscription = null;
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    unsubscribe();
  }
}
