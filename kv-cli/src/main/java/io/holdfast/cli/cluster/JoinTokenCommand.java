package io.holdfast.cli.cluster;

import java.io.PrintWriter;

/** The base class of commands that print a join token. */
abstract class JoinTokenCommand extends NodeCommand<String> {
  @Override
  final void print(String token, PrintWriter out) {
    if (json()) {
      printJson("token", token, out);
    } else {
      out.println(token);
      out.flush();
    }
  }
}
