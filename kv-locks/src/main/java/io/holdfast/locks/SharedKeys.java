package io.holdfast.locks;

import io.holdfast.kv.Headers;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;

/**
 * The keys of something that several may hold at once, as {@code docs/lock-protocol.md} lays them
 * out: all of them begin with {@code root}. Immutable.
 *
 * @param kind of thing, in words
 * @param name as its users know it
 * @param root ends in a dot, so that no name's keys are among another's
 * @param passes whether a writer who waits by these keys passes readers
 */
record SharedKeys(String kind, String name, String root, boolean passes) {
  private static final String READ_WRITE = "rw.";

  static SharedKeys readWriteLock(String name) {
    return new SharedKeys("read-write lock", name, READ_WRITE + LockKeys.token(name) + '.', false);
  }

  static SharedKeys semaphore(String name) {
    return new SharedKeys("semaphore", name, "semaphore." + LockKeys.token(name) + '.', false);
  }

  /** The keys by which a writer waits who is to pass readers. */
  SharedKeys passingReaders() {
    return new SharedKeys(kind, name, root, true);
  }

  static boolean isOfReadWriteLock(String key) {
    return key.startsWith(READ_WRITE);
  }

  /** What the keys of all holders begin with. */
  String held() {
    return root + "held.";
  }

  /** What the keys of readers begin with. */
  String readers() {
    return held() + "reader.";
  }

  /** What the keys of writers begin with. */
  String writers() {
    return held() + "writer.";
  }

  /** What the keys of tickets begin with. */
  String queue() {
    return root + "queue.";
  }

  /** What the tickets of those begin with whose holds are to stand among {@code holders}. */
  String queue(String holders) {
    return queue() + holders.substring(held().length());
  }

  /** What the tickets of writers begin with who pass readers. */
  String passing() {
    return queue(writers()) + "passing.";
  }

  /** What the tickets begin with that are served before a younger one. */
  String line() {
    return passes ? passing() : queue();
  }

  /** The key that says how many may hold it. */
  String size() {
    return root + "size";
  }

  /**
   * The keys of {@code attempt}, whose hold is to stand among {@code holders}. Its ticket is called
   * alike and is no shorter, so that a hold can take its place where the store is full.
   */
  HoldKeys of(String attempt, String holders) {
    return new Own(name, holders + attempt, (passes ? passing() : queue(holders)) + attempt);
  }

  /** Gives back the hold of {@code key}; who waits first sees the marker, and takes its place. */
  static Operation release(String key) {
    return new Operation.Purge(key, Headers.NONE, MarkerTimes.MARKER);
  }

  /** As error texts call it. */
  @Override
  public String toString() {
    return kind + " '" + name + "'";
  }

  /** The keys of one hold. */
  private record Own(String name, String lock, String ticket) implements HoldKeys {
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
