package io.holdfast.locks.internal.protocol;

import io.holdfast.kv.Headers;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a read-write lock or semaphore; see {@code docs/contributing/lock-protocol.md}.
 *
 * @param kind the lock type, for messages
 * @param name the unescaped name
 * @param root the key prefix; it ends in a dot so that names cannot overlap
 * @param passes whether writers that use these keys overtake readers
 */
public record SharedKeys(String kind, String name, String root, boolean passes) {
  /** On holds and tickets: the number their caller named. It outlasts a temporary size entry. */
  public static final String PERMITS = "Semaphore-Permits";

  private static final String READ_WRITE = "rw.";

  public static SharedKeys readWriteLock(String name) {
    return new SharedKeys("read-write lock", name, READ_WRITE + LockKeys.token(name) + '.', false);
  }

  public static SharedKeys semaphore(String name) {
    return new SharedKeys("semaphore", name, "semaphore." + LockKeys.token(name) + '.', false);
  }

  /** Returns the keys for a writer that overtakes readers. */
  public SharedKeys passingReaders() {
    return new SharedKeys(kind, name, root, true);
  }

  public static boolean isOfReadWriteLock(String key) {
    return key.startsWith(READ_WRITE);
  }

  /** Returns the {@link #writers} prefix of a write hold's key, or null for any other key. */
  public static @Nullable String writersOf(String key) {
    String prefix = key.substring(0, key.lastIndexOf('.') + 1);
    return isOfReadWriteLock(key) && prefix.endsWith(".held.writer.") ? prefix : null;
  }

  /** Returns the prefix of all holders. */
  public String held() {
    return root + "held.";
  }

  /** Returns the prefix of read holds. */
  public String readers() {
    return held() + "reader.";
  }

  /** Returns the prefix of write holds. */
  public String writers() {
    return held() + "writer.";
  }

  /** Returns the prefix of all tickets. */
  public String queue() {
    return root + "queue.";
  }

  /** Returns the ticket prefix that corresponds to the holder prefix {@code holders}. */
  public String queue(String holders) {
    return queue() + holders.substring(held().length());
  }

  /** Returns the ticket prefix of preferred writers. */
  public String passing() {
    return queue(writers()) + "passing.";
  }

  /** Returns the prefix of the tickets that a new waiter must not overtake. */
  public String line() {
    return passes ? passing() : queue();
  }

  /** Returns the key that stores the number of permits. */
  public String size() {
    return root + "size";
  }

  /**
   * Returns the keys of an attempt. The ticket key is no shorter than the hold key, so a grant
   * needs no extra space in a full store.
   */
  public HoldKeys of(String attempt, String holders) {
    return of(attempt, holders, 1);
  }

  /** Returns the keys of an attempt that takes several permits, each under a key of its own. */
  public HoldKeys of(String attempt, String holders, int permits) {
    String hold = holders + attempt;
    var extra = IntStream.range(1, permits).mapToObj(permit -> hold + '-' + permit).toList();
    return new Own(name, hold, extra, (passes ? passing() : queue(holders)) + attempt);
  }

  /** Removes a hold. The first waiter sees the marker and acquires. */
  public static Operation release(String key) {
    return new Operation.Purge(key, Headers.NONE, MarkerTimes.MARKER);
  }

  @Override
  public String toString() {
    return kind + " '" + name + "'";
  }

  /** The keys of one hold. */
  private record Own(String name, String lock, List<String> extraPermits, String ticket)
      implements HoldKeys {
    @Override
    public String ticket(LeaseRef lease, String attempt) {
      return ticket;
    }

    @Override
    public Operation release() {
      return SharedKeys.release(lock);
    }
  }
}
