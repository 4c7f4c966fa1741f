package io.holdfast.cli.server;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.SecretText;
import io.holdfast.cli.support.Terminal;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.TextDecoder;
import io.holdfast.net.access.Secret;
import java.io.Console;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Hashes a password or token for the configuration file. The secret is never an argument, because
 * other users of the machine can see arguments.
 */
@Command(
    name = "hash",
    description = {
      "Create a bcrypt hash of a password or token for the server configuration.",
      "Prompts twice on a terminal; otherwise reads the first line of standard input."
    })
public final class HashCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    Console terminal = Terminal.console();
    String password =
        terminal == null ? TextDecoder.firstLine("standard input", System.in) : typed(terminal);
    SecretText.doubt(password)
        .ifPresent(doubt -> spec.commandLine().getErr().println("warning: the secret " + doubt));
    spec.commandLine().getOut().println(Secret.hashOf(password));
    return ExitCode.DONE;
  }

  private static String typed(Console terminal) {
    char[] once = terminal.readPassword("Password: ");
    char[] again = terminal.readPassword("Confirm password: ");
    if (!Arrays.equals(once, again)) {
      throw new InvalidArgumentException("the passwords do not match: try again");
    }
    return text(once);
  }

  private static String text(char @Nullable [] typed) {
    return typed == null ? "" : new String(typed);
  }
}
