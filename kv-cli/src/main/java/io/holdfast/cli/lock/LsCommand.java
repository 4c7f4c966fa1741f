package io.holdfast.cli.lock;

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
final class LsCommand extends LockSearchCommand {
  private static final int MAX_SHOWN = 10;

  @Override
  protected int with(Locks locks) throws InterruptedException {
    search(LockTable.FILTERS)
        .forEach((bucket, entries) ->
            locksIn(bucket, new LockTable(entries)).forEach(lock -> print(bucket, lock)));
    out().flush();
    return ExitCode.DONE;
  }

  private void print(String bucket, LockState lock) {
    if (json()) {
      var fields = HolderFormat.fields(lock);
      fields.put("waiters", lock.waiters().stream().map(HolderFormat::waiterFields).toList());
      fields.put("bucket", bucket);
      out().println(Json.line(fields));
    } else {
      String name = TerminalText.shown(lock.name()) + where(bucket);
      out().println(Table.NAMED.row(name, HolderFormat.text(lock)));
      print(lock.holders().stream().skip(1).toList(), HolderFormat::holder, "holders");
      print(lock.waiters(), HolderFormat::waiter, "waiters");
    }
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
