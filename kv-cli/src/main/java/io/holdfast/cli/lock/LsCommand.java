package io.holdfast.cli.lock;

import io.holdfast.cli.ExitCode;
import io.holdfast.cli.Json;
import io.holdfast.cli.Table;
import io.holdfast.cli.TerminalText;
import io.holdfast.cli.held.InspectCommand;
import io.holdfast.locks.Locks;
import picocli.CommandLine.Command;

/** Lists mutexes with their holders. */
@Command(
    name = "ls",
    aliases = "list",
    mixinStandardHelpOptions = true,
    description = "List locks that have a holder or waiters.")
final class LsCommand extends InspectCommand {
  LsCommand() {
    super(Locks.BUCKET);
  }

  @Override
  protected int with(Locks locks) throws InterruptedException {
    for (String name : locks.names()) {
      var lock = locks.status(name);
      out()
          .println(
              json()
                  ? Json.line(HolderFormat.fields(lock))
                  : Table.NAMED.row(TerminalText.shown(name), HolderFormat.text(lock)));
    }
    out().flush();
    return ExitCode.DONE;
  }
}
