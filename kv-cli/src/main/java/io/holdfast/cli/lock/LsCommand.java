package io.holdfast.cli.lock;

import io.holdfast.cli.held.InspectCommand;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.Table;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.inspect.LockEntry;
import io.holdfast.locks.internal.inspect.LockState;
import io.holdfast.locks.internal.inspect.LockTable;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;

/** Lists locks of every kind with their holders. */
@Command(
    name = "ls",
    aliases = "list",
    description = "List the mutexes, read-write locks and semaphores that are in use.")
final class LsCommand extends InspectCommand {
  private static final int MAX_SHOWN = 10;

  LsCommand() {
    super(Locks.BUCKET);
  }

  @Override
  protected int with(Locks locks) throws InterruptedException {
    for (LockState lock : new LockTable(entries(LockTable.FILTERS)).locks()) {
      if (json()) {
        var fields = HolderFormat.fields(lock);
        fields.put("waiters", lock.waiters().stream().map(HolderFormat::waiterFields).toList());
        out().println(Json.line(fields));
      } else {
        out().println(Table.NAMED.row(TerminalText.shown(lock.name()), HolderFormat.text(lock)));
        print(lock.holders().stream().skip(1).toList(), HolderFormat::holder, "holders");
        print(lock.waiters(), HolderFormat::waiter, "waiters");
      }
    }
    out().flush();
    return ExitCode.DONE;
  }

  private void print(List<LockEntry> parties, Function<LockEntry, String> text, String what) {
    parties.stream()
        .limit(MAX_SHOWN)
        .forEach(party -> out().println(Table.NAMED.row("", text.apply(party))));
    if (parties.size() > MAX_SHOWN) {
      out().println(Table.NAMED.row("", "use --json to list the remaining " + what));
    }
  }
}
