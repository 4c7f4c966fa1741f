package io.holdfast.locks.internal.hold;

import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.Requester;
import io.holdfast.locks.internal.protocol.SharedKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Delays the release of a mutex or a write lock until the transactions in which it was released
 * have ended, because the next holder would not see their writes. These are its <em>keepers</em>.
 * Meanwhile their caller can take the hold again. Thread-safe.
 */
public final class DeferredRelease {
  private static final CallerTransactions NONE = new CallerTransactions() {};
  private static volatile CallerTransactions installed = NONE;

  private final HeldLock hold;
  private final HoldRegistry client;
  private final List<Object> keepers = new ArrayList<>(0);

  /** Where the hold is listed while it is pending. Null until it has had a keeper. */
  private @Nullable ReleasedLocks owner;

  /** Whether the holder has released the hold, so that only the keepers need it. */
  private boolean pending;

  /** The keepers that are bound to a thread. Only a call from within them sees their writes. */
  private final Set<Object> ofThreads = new HashSet<>();

  /** The read holds that were granted beside this hold. The store lets no writer wait for them. */
  private final List<HeldLock> readers = new ArrayList<>(0);

  private int expectedReaders;

  private volatile boolean committed;
  private volatile boolean abandoned;

  DeferredRelease(HeldLock hold, HoldRegistry client) {
    this.hold = hold;
    this.client = client;
  }

  /** Makes every lock client of this process respect a framework's transactions. */
  public static void install(CallerTransactions transactions) {
    installed = transactions;
  }

  /** Returns what a client knows of its callers. Elections and partitions need nothing. */
  public static CallerTransactions transactions(HoldRegistry client) {
    return client.session().options.purpose().equals(Purpose.LOCK.id()) ? installed : NONE;
  }

  /**
   * Returns the release of a lock that a transaction of the caller keeps, unless one of another
   * thread keeps it too.
   *
   * @throws IllegalStateException if a transaction of this thread keeps it, and it {@linkplain
   *     #excludes excludes} the call
   */
  public static @Nullable DeferredRelease find(
      HoldRegistry client, String exclusiveKey, Requester requester) {
    CallerTransactions caller = transactions(client);
    ReleasedLocks released = caller.released();
    DeferredRelease kept =
        released == null ? null : released.get(new ReleasedLocks.Key(client, exclusiveKey));
    if (kept == null || !kept.isVisibleIn(caller.ofThread())) {
      return null;
    }
    if (kept.excludes(requester) && caller.unfinished().stream().anyMatch(kept::isKeptBy)) {
      throw new IllegalStateException(
          ("cannot take lock '%s' asynchronously: this thread's transaction keeps it until the"
                  + " commit. Use a blocking call, or start the work after the commit")
              .formatted(kept.hold.name()));
    }
    return kept;
  }

  /**
   * Returns whether an asynchronous call must not retake the hold of a blocking one. Its work would
   * run on another thread, and miss the keepers' writes.
   */
  private boolean excludes(Requester next) {
    return !next.blocks() && hold.requester().blocks();
  }

  /** A reactive transaction lets a waiting branch see its writes, but that of a thread does not. */
  synchronized boolean excludesWaiting(Requester waiting) {
    return !ofThreads.isEmpty() && excludes(waiting);
  }

  /** Returns whether each keeper that is bound to a thread is among the caller's transactions. */
  private synchronized boolean isVisibleIn(List<?> ofCaller) {
    return ofCaller.containsAll(ofThreads);
  }

  public HeldLock hold() {
    return hold;
  }

  /** Returns null for a read lock or a permit. */
  private ReleasedLocks.@Nullable Key key() {
    String lock = hold.keys().lock();
    String exclusive = hold.keys() instanceof LockKeys ? lock : SharedKeys.writersOf(lock);
    return exclusive == null ? null : new ReleasedLocks.Key(client, exclusive);
  }

  /** Reports the holds of a blocking call, among them this one, to the caller's transactions. */
  public void entered(List<HeldLock> holds) {
    try {
      if (hold.keys() instanceof LockKeys || SharedKeys.isOfReadWriteLock(hold.keys().lock())) {
        transactions(client).afterLock(holds);
      }
    } catch (RuntimeException | Error e) {
      holds.forEach(HeldLock::releaseUnclaimed);
      throw e;
    }
  }

  /** Records that the holder has itself waited for the database transactions of its work. */
  public void markCommitted() {
    committed = true;
  }

  public boolean isCommitted() {
    return committed;
  }

  /** Lets the caller's transactions become keepers. They cannot commit if the hold is lost. */
  public void offerToCaller() {
    CallerTransactions transactions = transactions(client);
    boolean open = !abandoned && !isPending() && !hold.wasReleased();
    if (open && transactions != NONE && key() != null) {
      transactions.keep(this);
      List<?> ofThread = transactions.ofThread();
      synchronized (this) {
        ofThread.stream().filter(keepers::contains).forEach(ofThreads::add);
      }
    }
  }

  /** Returns false if the transaction is a keeper already. */
  public synchronized boolean addKeeper(Object transaction, ReleasedLocks ofCaller) {
    if (!pending) {
      owner = ofCaller;
    }
    return !keepers.contains(transaction) && keepers.add(transaction);
  }

  public synchronized boolean isKeptBy(Object transaction) {
    return keepers.contains(transaction);
  }

  /** Returns whether the caller must now release the hold. */
  public synchronized boolean removeKeeper(Object transaction) {
    boolean due = keepers.remove(transaction) && endIfUnneeded();
    if (ofThreads.remove(transaction)) {
      offerAgain();
    }
    return due;
  }

  /** An expected reader needs the hold too: the store grants its request only beside it. */
  private boolean endIfUnneeded() {
    boolean due = keepers.isEmpty() && expectedReaders == 0 && endPending();
    if (due) {
      committed = true;
    }
    return due;
  }

  /** Wakes the calls that had to wait although the hold was pending. */
  private synchronized void offerAgain() {
    ReleasedLocks.Key key = key();
    if (pending && key != null && owner != null) {
      owner.add(key, this);
    }
  }

  /** Keeps writers from retaking the hold, from now until a requested read hold has ended. */
  public synchronized void expectReader() {
    expectedReaders++;
  }

  /** Expects a reader on this thread, unless a writer has retaken the hold meanwhile. */
  public boolean tryExpectReader() {
    List<?> ofCaller = transactions(client).ofThread();
    synchronized (this) {
      boolean free = pending && !keepers.isEmpty() && isVisibleIn(ofCaller);
      if (free) {
        expectReader();
      }
      return free;
    }
  }

  /** Records the hold of an expected reader, or null if it has got none. */
  public void readerAnswered(@Nullable HeldLock reader) {
    if (countReader(reader)) {
      var _ = hold.releaseAsync();
    }
  }

  /** Returns whether the hold was left pending only for this reader, and must be released. */
  private synchronized boolean countReader(@Nullable HeldLock reader) {
    expectedReaders--;
    if (endIfUnneeded()) {
      abandoned = true;
      return true;
    }
    if (reader == null) {
      offerAgain();
    } else if (transactions(client) != NONE) {
      readers.removeIf(HeldLock::isOver);
      readers.add(reader);
      reader.addStateListener(_ -> offerAgain());
    }
    return false;
  }

  private boolean hasReaders() {
    return expectedReaders > 0 || !readers.stream().allMatch(HeldLock::isOver);
  }

  /** Does what {@link #removeKeeper} does, but no other transaction may keep a hold that is due. */
  public synchronized boolean abandon(Object transaction) {
    boolean due = removeKeeper(transaction);
    if (due) {
      abandoned = true;
    }
    return due;
  }

  /** Returns whether the holder has released the hold, so that only its keepers need it. */
  public synchronized boolean isPending() {
    return pending;
  }

  /** Returns whether the release is left to the last keeper or expected reader. */
  synchronized boolean tryDefer() {
    ReleasedLocks.Key key = keepers.isEmpty() && !pending ? null : key();
    if (key == null || owner == null || hold.isOver()) {
      return false;
    }
    if (!pending) {
      pending = true;
      // The transaction is running work, and the holder has kept to its maximum time.
      var _ = hold.work.tryBegin();
      hold.removeMaximum();
      owner.add(key, this);
    }
    return true;
  }

  /**
   * Gives the hold back to its caller, with new time limits. Returns false if another call has it
   * or reads beside it, if the call would miss a keeper's writes, or if the minimum hold time still
   * keeps everyone out.
   *
   * @param ofCaller the {@linkplain CallerTransactions#ofThread transactions} in which the call was
   *     made
   * @throws io.holdfast.locks.LockLostException if the hold is lost, so that the transaction cannot
   *     commit
   */
  public synchronized boolean tryRetake(HoldTimes times, List<?> ofCaller) {
    if (pending && hold.isOver()) {
      throw hold.notHeld();
    }
    if (hasReaders() || !isVisibleIn(ofCaller) || hold.isWithinMinimum() || !endPending()) {
      return false;
    }
    committed = false;
    hold.restartTimes(times);
    return true;
  }

  private boolean endPending() {
    ReleasedLocks.Key key = key();
    if (!pending || key == null || owner == null) {
      return false;
    }
    pending = false;
    owner.remove(key, this);
    return true;
  }
}
