package io.holdfast.cli.config;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.Excerpt;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Collects the errors and warnings of a configuration, so that one run reports them all. */
final class Findings {
  private static final int MAX_SHOWN = 50;
  private static final int MAX_ERRORS = 1000;

  private final Set<String> errors = new LinkedHashSet<>();
  private final List<String> warnings = new ArrayList<>();
  private final Set<String> ignored = new LinkedHashSet<>();

  private final Predicate<InvalidArgumentException> excused;

  Findings(Predicate<InvalidArgumentException> excused) {
    this.excused = excused;
  }

  /** Records an error, or ends the reading if there are too many. */
  void error(InvalidArgumentException error) {
    if (errors.size() == MAX_ERRORS) {
      throwErrors();
    }
    if (!excused.test(error)) {
      errors.add(Excerpt.ofMessage(String.valueOf(error.getMessage())));
    }
  }

  void ignored(String key) {
    ignored.add(key);
  }

  void warn(String warning) {
    warnings.add(warning);
  }

  /** Returns the warnings, with one for all ignored keys. */
  List<String> warnings() {
    var all = new ArrayList<>(warnings);
    if (!ignored.isEmpty()) {
      all.add(
          "Ignoring nats-server settings that have no effect here: " + String.join(", ", ignored));
    }
    return all;
  }

  /** Throws the errors, one per line, if there are any. */
  void throwErrors() {
    if (!errors.isEmpty()) {
      String and = errors.size() == MAX_ERRORS ? "\nand at least " : "\nand ";
      String more = errors.size() > MAX_SHOWN ? and + (errors.size() - MAX_SHOWN) + " more" : "";
      throw new InvalidArgumentException(
          String.join("\n", errors.stream().limit(MAX_SHOWN).toList()) + more);
    }
  }
}
