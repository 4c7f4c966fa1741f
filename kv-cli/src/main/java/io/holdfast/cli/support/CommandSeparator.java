package io.holdfast.cli.support;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Checks the {@code --} between the arguments of {@code lock} or {@code elect} and a command. */
public final class CommandSeparator {
  private CommandSeparator() {}

  /**
   * Refuses a command of which the parser has taken a word for an option, a subcommand or the
   * separator. Call this before help is printed, because that word may be {@code --help}.
   */
  public static void checkNothingIsLost(ParseResult parsed) {
    List<String> words = parsed.matchedPositionalValue(0, List.<String>of());
    if (words.isEmpty()) {
      return;
    }
    List<String> typed = parsed.originalArgs();
    List<String> program = words.subList(1, words.size());
    if (parsed.hasSubcommand()
        || !typed.subList(typed.size() - program.size(), typed.size()).equals(program)) {
      throw new ParameterException(
          parsed.commandSpec().commandLine(),
          "the command would lose arguments: put '--' before it, and after all options");
    }
  }

  /**
   * Keeps a mistaken subcommand, as in {@code lock release deploy}, from running a program on a
   * terminal. Elsewhere only warns, because scripts may omit the separator.
   *
   * @param words the name, then the program and its arguments
   */
  public static void check(CommandLine command, List<String> words) {
    if (command.getParseResult().originalArgs().contains("--")) {
      return;
    }
    String name = command.getCommandSpec().qualifiedName();
    String form = TerminalText.line("'%s %s -- %s'".formatted(name, words.get(0), words.get(1)));
    if (Terminal.console() != null) {
      throw new ParameterException(
          command,
          "%s has no command '%s', only %s. To run a program, write %s"
              .formatted(
                  name,
                  TerminalText.line(words.get(0)),
                  String.join(", ", command.getSubcommands().keySet()),
                  form));
    }
    command.getErr().println("holdfast: warning: '--' is missing, so this runs as " + form);
  }
}
