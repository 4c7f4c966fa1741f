package io.holdfast.cli.settings.format;

import io.holdfast.kv.InvalidArgumentException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/** Evaluates a Spring profile expression, such as {@code prod & !(eu | us)}. Single-use. */
final class ProfileExpression {
  private static final int MAX_LENGTH = 1000;

  private final Assignment origin;
  private final Set<String> active;
  private final Deque<String> tokens = new ArrayDeque<>();
  private final List<String> names = new ArrayList<>();

  ProfileExpression(String text, Assignment origin, Set<String> active) {
    this.origin = origin;
    this.active = active;
    if (text.length() > MAX_LENGTH) {
      throw origin.error(
          "a profile expression can have at most " + MAX_LENGTH + " characters: shorten it");
    }
    if (text.contains("${")) {
      throw malformed();
    }
    for (String token : text.split("(?=[()&|!])|(?<=[()&|!])", -1)) {
      if (!token.isBlank()) {
        tokens.add(token.strip());
      }
    }
  }

  boolean matches() {
    boolean result = expression();
    if (!tokens.isEmpty()) {
      throw malformed();
    }
    return result;
  }

  /** Returns the profiles that {@link #matches} has tested. */
  List<String> names() {
    return names;
  }

  private boolean expression() {
    boolean result = operand();
    if ("&".equals(tokens.peek())) {
      while (take("&")) {
        result &= operand();
      }
    } else {
      while (take("|")) {
        result |= operand();
      }
    }
    return result;
  }

  private boolean operand() {
    if (take("!")) {
      return !operand();
    }
    if (take("(")) {
      boolean result = expression();
      if (!take(")")) {
        throw malformed();
      }
      return result;
    }
    String name = tokens.poll();
    if (name == null || name.matches("[)&|]")) {
      throw malformed();
    }
    names.add(name);
    return active.contains(name);
  }

  private boolean take(String token) {
    return token.equals(tokens.peek()) && tokens.remove(token);
  }

  private InvalidArgumentException malformed() {
    return origin.error(
        "invalid profile expression: write names with '!', '&' and '|', as in 'a & (b | !c)'");
  }
}
