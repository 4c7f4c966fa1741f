package io.holdfast.cli;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Json;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints a usage error as two lines: the problem and the relevant help command. */
final class UsageErrors implements IParameterExceptionHandler {
  @Override
  public int handleParseException(ParameterException error, String[] args) {
    CommandLine command = error.getCommandLine();
    PrintWriter err = command.getErr();
    if (Arrays.stream(args).takeWhile(word -> !word.equals("--")).anyMatch("--json"::equals)) {
      err.println(Json.error(text(error), ExitCode.USAGE));
    } else {
      err.println("holdfast: " + text(error));
      err.println("See '" + helpOf(command) + "'.");
    }
    return ExitCode.USAGE;
  }

  private static String text(ParameterException error) {
    if (error instanceof UnmatchedArgumentException unmatched) {
      String first = unmatched.getUnmatched().get(0);
      CommandLine command = error.getCommandLine();
      if (unmatched.isUnknownOption()) {
        String question = suggestion(unmatched);
        String problem = "unknown option '" + first.split("=", 2)[0] + "'" + question;
        if (command.getCommandSpec().positionalParameters().isEmpty()) {
          return problem;
        }
        return problem
            + (question.isEmpty() ? "; if" : " If")
            + " it is an argument, put '--' before the arguments";
      }
      return command.getSubcommands().isEmpty()
          ? "unexpected argument '" + first + "'"
          : command.getCommandSpec().qualifiedName()
              + " has no command '"
              + first
              + "'"
              + suggestion(unmatched);
    }
    String message = error.getMessage();
    return message == null
        ? "invalid command line"
        : firstToLower(
            message.replace("option option", "option")); // picocli repeats the word for map options
  }

  private static String suggestion(UnmatchedArgumentException unmatched) {
    List<String> similar = unmatched.getSuggestions();
    return similar.isEmpty() ? "" : ": did you mean '" + String.join("' or '", similar) + "'?";
  }

  /** Lowercases the start of a picocli message, which follows a colon in our output. */
  private static String firstToLower(String sentence) {
    return Character.toLowerCase(sentence.charAt(0)) + sentence.substring(1);
  }

  private static String helpOf(CommandLine command) {
    String path = command.getCommandSpec().qualifiedName();
    int top = path.indexOf(' ');
    return top < 0 ? path + " help" : path.substring(0, top) + " help" + path.substring(top);
  }
}
