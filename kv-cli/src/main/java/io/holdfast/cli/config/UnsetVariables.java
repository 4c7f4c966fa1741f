package io.holdfast.cli.config;

import io.holdfast.kv.InvalidArgumentException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads a configuration with stand-ins for the environment variables that are unset. Single-use.
 */
public final class UnsetVariables {
  private static final String STAND_IN = "$unset.";

  /** An error in one of these sections can drop it, so that the rest looks wrong. */
  private static final List<String> SECTIONS =
      List.of("authorization", "accounts", "tls", "cluster.nodes", "cluster.routes", "cluster.tls");

  /** An invalid value that is only a stand-in. */
  @SuppressWarnings("serial")
  private static final class StandInException extends InvalidArgumentException {
    final String key;

    StandInException(String key, InvalidArgumentException error) {
      super(String.valueOf(error.getMessage()), error);
      this.key = key;
    }
  }

  private final Set<String> names = new TreeSet<>();
  private boolean droppedSection;

  public Set<String> names() {
    return names;
  }

  public boolean hasDroppedASection() {
    return droppedSection;
  }

  /** Returns a variable's value, or records it as unset and returns a stand-in. */
  public String resolve(String variable) {
    String value = System.getenv(variable);
    if (value == null) {
      names.add(variable);
    }
    return value == null ? STAND_IN + variable : value;
  }

  /** Accepts an error if an unset variable caused it. */
  public boolean tryExcuse(InvalidArgumentException error) {
    if (names.isEmpty() || !(error instanceof StandInException standIn)) {
      return false;
    }
    droppedSection |= SECTIONS.stream().anyMatch(standIn.key::startsWith);
    return true;
  }

  /** Returns whether the text of a value, such as a path, contains a stand-in. */
  public boolean occurIn(@Nullable Object value) {
    return !names.isEmpty() && String.valueOf(value).contains(STAND_IN);
  }

  /** Returns an error about a value, marked if that value is a stand-in. */
  static InvalidArgumentException attribute(
      String key, String value, InvalidArgumentException error) {
    return value.contains(STAND_IN) ? new StandInException(key, error) : error;
  }
}
