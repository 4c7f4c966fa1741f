package io.holdfast.cli.config;

import io.holdfast.kv.InvalidArgumentException;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** Collects the errors and ignored keys of a configuration, so that one run reports them all. */
final class Findings {
  private static final int MAX_SHOWN = 50;

  private final Set<String> errors = new LinkedHashSet<>();
  private final Set<String> ignored = new LinkedHashSet<>();

  void error(InvalidArgumentException error) {
    errors.add(String.valueOf(error.getMessage()));
  }

  void ignored(String key) {
    ignored.add(key);
  }

  /** Returns one warning for all ignored keys, if there are any. */
  Optional<String> warning() {
    return ignored.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Ignoring nats-server settings that have no effect here: "
                + String.join(", ", ignored));
  }

  /** Throws the errors, one per line, if there are any. */
  void throwErrors() {
    if (!errors.isEmpty()) {
      String more =
          errors.size() > MAX_SHOWN ? "\nand " + (errors.size() - MAX_SHOWN) + " more" : "";
      throw new InvalidArgumentException(
          String.join("\n", errors.stream().limit(MAX_SHOWN).toList()) + more);
    }
  }
}
