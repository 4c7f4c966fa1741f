package io.holdfast.config;

/** Two numbers that one transaction writes, so they are always equal. Unequal ones are rejected. */
record Pair(int left, int right) {
  Pair {
    if (left != right) {
      throw new IllegalArgumentException("left " + left + " and right " + right + " differ");
    }
  }
}
