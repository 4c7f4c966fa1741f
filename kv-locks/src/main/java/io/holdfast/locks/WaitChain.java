package io.holdfast.locks;

import java.util.List;
import java.util.Optional;

/**
 * The chain of holders that keeps a mutex unavailable, at one revision.
 *
 * <p>A link is visible only if one thread acquired a lock and waits for the next through blocking
 * calls, such as {@link Mutex#acquire} or {@link Mutex#whileHeld}. Asynchronous calls and waits for
 * other threads are not tracked.
 *
 * @param links the requested mutex, followed by the lock that each holder waits for. A read-write
 *     lock or semaphore shows the holder that waits, or else its oldest.
 * @param deadlock the lock in {@code links} that the last holder waits for, which closes a cycle;
 *     empty if there is no deadlock
 */
public record WaitChain(List<LockStatus> links, Optional<String> deadlock) {
  /** Creates a chain with an immutable copy of the list. */
  public WaitChain {
    links = List.copyOf(links);
  }
}
