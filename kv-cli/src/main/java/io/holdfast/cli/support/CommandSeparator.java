package io.holdfast.cli.support;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Keeps a mistaken subcommand, as in {@code lock release deploy}, from running a program. */
public final class CommandSeparator {
  private CommandSeparator() {}

  /**
   * Requires {@code --} on a terminal. Elsewhere only warns, because scripts may omit it.
   *
   * @param words the name, then the program and its arguments
   */
  public static void check(CommandLine command, List<String> words) {
    if (command.getParseResult().originalArgs().contains("--")) {
      return;
    }
    String name = command.getCommandSpec().qualifiedName();
    String form = TerminalText.line("'%s %s -- %s'".formatted(name, words.get(0), words.get(1)));
    String suggestion = Spelling.suggestion(command, words.get(0));
    String problem =
        name + " has no command '" + TerminalText.line(words.get(0)) + "'" + suggestion;
    if (Terminal.console() != null) {
      throw new ParameterException(
          command,
          problem + (suggestion.isEmpty() ? "." : "") + " To run a program, write " + form);
    }
    command
        .getErr()
        .println(
            "holdfast: warning: '--' is missing, so this runs as "
                + form
                + (suggestion.isEmpty() ? "" : "; " + problem));
  }
}
