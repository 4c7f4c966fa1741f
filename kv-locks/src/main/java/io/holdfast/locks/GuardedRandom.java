package io.holdfast.locks;

import java.util.random.RandomGenerator;

/** Synchronizes a random generator so that several clients can share it. */
final class GuardedRandom implements RandomGenerator {
  private final RandomGenerator random;

  GuardedRandom(RandomGenerator random) {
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
