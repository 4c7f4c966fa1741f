package io.holdfast.net.remote;

import io.holdfast.net.remote.internal.connection.Transport;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/** A real transport that runs an action once. Thread-safe: the action is taken atomically. */
final class InterceptingTransport extends ForwardingTransport {
  private final AtomicReference<Runnable> action = new AtomicReference<>(() -> {});
  private volatile String subject = "";

  InterceptingTransport(Transport real) {
    super(real);
  }

  /** Does {@code what} on the sender's thread, just before the next request to such a subject. */
  void beforeNext(String subjectPrefix, Runnable what) {
    action.set(what);
    subject = subjectPrefix;
  }

  @Override
  public CompletionStage<Incoming> request(Outgoing message) {
    if (!subject.isEmpty() && message.subject().startsWith(subject)) {
      action.getAndSet(() -> {}).run();
    }
    return super.request(message);
  }
}
