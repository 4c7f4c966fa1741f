package io.holdfast.locks.simulation;

import io.holdfast.locks.Acquirable;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** What processes contend for, and what they do with it besides holding it. */
enum Discipline {
  /** Read-write locks whose writers sometimes downgrade. Some of the locks prefer writers. */
  READ_WRITE {
    @Override
    Turn draw(Locks locks, int name, SplittableRandom random) {
      var lock =
          name % 2 == 0
              ? locks.readWriteLock("L" + name)
              : locks.readWriteLock(WRITERS_FIRST + name).preferringWriters();
      if (random.nextInt(3) > 0) {
        return new Turn(lock.readLock(), CompletableFuture::completedFuture);
      }
      return new Turn(
          lock.writeLock(),
          random.nextInt(3) > 0 ? CompletableFuture::completedFuture : lock::downgradeAsync);
    }
  },

  /** Semaphores whose size changes now and then. */
  SEMAPHORE {
    @Override
    Turn draw(Locks locks, int name, SplittableRandom random) {
      var semaphore = locks.semaphore("S" + name, name + 1);
      int size = random.nextInt(1, 4);
      return new Turn(
          semaphore,
          random.nextInt(8) > 0
              ? CompletableFuture::completedFuture
              : held -> semaphore.resizeAsync(size).thenApply(resized -> held));
    }
  };

  /** The name prefix of the locks that prefer writers. */
  static final String WRITERS_FIRST = "W";

  /**
   * One turn of a contender.
   *
   * @param work done with what was acquired; what is held afterwards
   */
  record Turn(Acquirable wanted, Function<Hold, CompletableFuture<Hold>> work) {}

  /** Returns a turn on the lock with the number {@code name}. */
  abstract Turn draw(Locks locks, int name, SplittableRandom random);
}
