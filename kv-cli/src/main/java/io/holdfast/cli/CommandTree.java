package io.holdfast.cli;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * Builds only the part of the command tree that the arguments select. Parsing the options of every
 * command would take longer than running a short one.
 */
final class CommandTree {
  private CommandTree() {}

  static CommandLine of(String... args) {
    Class<?> selected = Holdfast.class;
    var parents = new ArrayDeque<String>();
    for (String word : args) {
      Class<?> next = subcommand(selected, word);
      if (next == null) {
        break;
      }
      parents.push(selected.getAnnotation(Command.class).name());
      selected = next;
    }
    var line = new CommandLine(selected);
    for (String parent : parents) {
      line = new CommandLine(CommandSpec.create().name(parent)).addSubcommand(line);
    }
    if (!parents.isEmpty()) {
      line.addMixin("global", new GlobalOptions());
    }
    return line;
  }

  /** Never selects a help command, which needs its siblings. */
  private static @Nullable Class<?> subcommand(Class<?> parent, String name) {
    for (Class<?> each : parent.getAnnotation(Command.class).subcommands()) {
      Command command = each.getAnnotation(Command.class);
      if (command.name().equals(name) && !command.helpCommand()) {
        return each;
      }
    }
    return null;
  }

  /** The options that every command inherits. */
  static final class GlobalOptions {
    @Option(
        names = {"-h", "--help"},
        usageHelp = true,
        scope = ScopeType.INHERIT,
        description = "Show this help message and exit.")
    boolean help;

    @Option(
        names = {"-V", "--version"},
        versionHelp = true,
        scope = ScopeType.INHERIT,
        description = "Print version information and exit.")
    boolean version;

    @Option(
        names = "--stacktrace",
        scope = ScopeType.INHERIT,
        description = "Show the stack trace of an error.")
    boolean stackTrace;
  }
}
