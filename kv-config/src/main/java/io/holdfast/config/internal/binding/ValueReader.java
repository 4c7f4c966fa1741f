package io.holdfast.config.internal.binding;

import io.holdfast.config.ConfigSnapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a value from one or more keys. Immutable and deterministic.
 *
 * @param <T> the decoded type
 */
public interface ValueReader<T> {
  /** Returns the key or key prefix, for messages. */
  String name();

  /** Returns the keys that it reads. */
  List<String> keys();

  /** Returns those keys in every spelling and form in which they may be stored. */
  List<String> sources();

  /** Returns the value, or null after adding the reasons to {@code errors}. */
  @Nullable T read(ConfigSnapshot from, ValidationErrors errors);
}
