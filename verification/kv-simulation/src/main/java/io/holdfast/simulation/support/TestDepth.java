package io.holdfast.simulation.support;

/**
 * Chooses between a test's normal depth and its full depth, which {@code -Psoak} selects.
 *
 * <p>{@code .ci/deep} runs every test that refers to this class, also through a helper. It is
 * separate from {@link Seeds} because not every seeded test deepens.
 */
public final class TestDepth {
  private TestDepth() {}

  /** Returns whether tests run at full depth. */
  public static boolean isSoak() {
    return Boolean.getBoolean("holdfast.soak");
  }

  /** Returns {@code soak} at full depth, and {@code normal} otherwise. */
  public static int of(int normal, int soak) {
    return isSoak() ? soak : normal;
  }
}
