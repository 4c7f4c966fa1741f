package io.holdfast.locks.internal.session;

import java.util.random.RandomGenerator;

/** Synchronizes a random generator so that several clients can share it. */
public final class SynchronizedRandom implements RandomGenerator {
  private final RandomGenerator random;

  public SynchronizedRandom(RandomGenerator random) {
    this.random = random;
  }

  @Override
  public synchronized long nextLong() {
    return random.nextLong();
  }

  @Override
  public synchronized double nextDouble() {
    return random.nextDouble();
  }
}
