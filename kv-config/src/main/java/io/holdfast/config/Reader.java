package io.holdfast.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a value from one or more keys. Immutable and deterministic.
 *
 * @param <T> the decoded type
 */
interface Reader<T> {
  /** Returns the key or key prefix, for messages. */
  String name();

  /** Returns the keys that it reads. */
  List<String> keys();

  /** Returns the value, or null after adding the reasons to {@code complaints}. */
  @Nullable T read(ConfigSnapshot from, Complaints complaints);
}
