package io.holdfast.samples;

import io.holdfast.kv.FencingToken;

/** An external resource: a balance that can be read and overwritten. */
interface Account {
  /** Reads the balance on behalf of the holder of {@code token}. */
  long read(FencingToken token);

  /** Overwrites the balance. Returns false if the write is rejected. */
  boolean write(long newBalance, FencingToken token);
}
