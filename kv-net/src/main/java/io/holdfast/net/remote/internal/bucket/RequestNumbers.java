package io.holdfast.net.remote.internal.bucket;

import io.holdfast.kv.command.MessageId;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Assigns request numbers so that the server can deduplicate retried writes (guarantee G5).
 *
 * <p>A number is open from {@link #next} until {@link #settle}. Each request also carries the
 * lowest open number. Both are read under one lock, so an open request is never reported as
 * settled.
 */
public final class RequestNumbers {
  private final String client;
  private final ReentrantLock lock = new ReentrantLock();

  /** Guarded by the lock. */
  private final TreeSet<Long> open = new TreeSet<>();

  /** Guarded by the lock. */
  private long last;

  /** {@code client} must be a random id that is unique to this store instance. */
  public RequestNumbers(String client) {
    this.client = client;
  }

  /** Returns the next request number, which stays open until {@link #settle} is called. */
  MessageId.Request next() {
    lock.lock();
    try {
      last++;
      open.add(last);
      return new MessageId.Request(client, last, open.first());
    } finally {
      lock.unlock();
    }
  }

  /** Marks a request as one that will not be retried. Idempotent. */
  void settle(MessageId.Request request) {
    lock.lock();
    try {
      open.remove(request.sequence());
    } finally {
      lock.unlock();
    }
  }
}
