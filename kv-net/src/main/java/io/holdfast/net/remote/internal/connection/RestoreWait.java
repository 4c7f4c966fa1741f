package io.holdfast.net.remote.internal.connection;

import java.time.Duration;

/**
 * Decides when a client may leave its store for a restore that it has found: once its own store
 * answers at no address, or has not been ready for 10 s. Confined to the pool's mailbox.
 */
final class RestoreWait {
  /** Longer than an election. */
  private static final Duration WAIT = Duration.ofSeconds(10);

  /** Ends the search if the restore has disappeared. */
  private static final Duration GIVE_UP = Duration.ofSeconds(20);

  private final PoolContext<?> context;
  private final Dialer<?> dialer;
  private boolean pending;
  private boolean over;
  private long foundNanos;

  RestoreWait(PoolContext<?> context, Dialer<?> dialer) {
    this.context = context;
    this.dialer = dialer;
  }

  /** Returns whether the client may use the restore at which {@code link} has just logged in. */
  boolean allows(Link<?> link, boolean ready) {
    if (!pending) {
      pending = true;
      over = false;
      foundNanos = context.now();
      dialer.links().forEach(Link::forgetFailures);
    }
    boolean ownAnswers = dialer.open().findAny().isPresent();
    return ownAnswers ? over && ready : over || dialer.hasFailedAtAllBut(link);
  }

  /** Returns whether the client must keep looking even without calls, which may be rare. */
  boolean isPending() {
    return pending;
  }

  void update() {
    if (!pending) {
      return;
    }
    Duration age = context.since(foundNanos);
    boolean served =
        dialer
            .open()
            .map(Link::state)
            .anyMatch(link -> link.ready() && link.sinceAnswer().compareTo(age) <= 0);
    pending = !served && age.compareTo(GIVE_UP) < 0;
    if (pending && !over && age.compareTo(WAIT) >= 0) {
      over = true;
      dialer.links().forEach(Link::forgetFailures);
    }
  }
}
