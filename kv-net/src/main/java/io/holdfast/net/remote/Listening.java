package io.holdfast.net.remote;

import io.holdfast.kv.UnavailableException;
import io.holdfast.net.remote.Link.Incoming;
import io.holdfast.net.remote.Link.Subscription;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A subscription that moves to the current connection when that is replaced. <p>Thread-safe. The current connection is read under this object's lock, so concurrent calls of {@link #follow} cannot subscribe twice or return to an old connection.
 */
final class Listening implements Subscription {
  private final Supplier<Link> newest;
  private final String subject;
  private final Consumer<Incoming> receiver;
  private @Nullable Link link;
  private @Nullable Subscription there;
  private boolean closed;

  Listening(Supplier<Link> newest, String subject, Consumer<Incoming> receiver) {
    this.newest = newest;
    this.subject = subject;
    this.receiver = receiver;
  }

  /**
 * Moves the subscription to the current connection.
 */
  synchronized void follow() {
    Link now = newest.get();
    if (closed || now == link) {
      return;
    }
    leave();
    try {
      there = now.subscribe(subject, receiver);
      link = now;
    } catch (UnavailableException ended) {
      // The connection has closed; this method runs again for its replacement.
    }
  }

  private void leave() {
    if (there != null) {
      there.close();
      there = null;
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    leave();
  }
}
