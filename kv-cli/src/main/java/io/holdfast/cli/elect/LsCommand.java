package io.holdfast.cli.elect;

import io.holdfast.cli.held.InspectCommand;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.Table;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.election.Elections;
import io.holdfast.kv.Entry;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.util.List;
import picocli.CommandLine.Command;

/** Lists elections with their leaders. */
@Command(
    name = "ls",
    aliases = "list",
    description = "List elections that have a leader or candidates.")
final class LsCommand extends InspectCommand {
  LsCommand() {
    super(Elections.BUCKET);
  }

  @Override
  protected int with(Locks locks) throws InterruptedException {
    List<Entry> entries = entries(List.of(LockKeys.allFilters()));
    for (String name : LockKeys.names(entries.stream().map(Entry::key).toList())) {
      LockStatus status = locks.status(name);
      out().println(json() ? json(status) : text(status));
    }
    out().flush();
    return ExitCode.DONE;
  }

  private static String json(LockStatus status) {
    var fields = Fields.of("election", status.name());
    status.holder().ifPresent(leader -> LeaderFormat.put(fields, leader));
    fields.put("candidates", status.waiters().stream().map(LockStatus.Waiter::owner).toList());
    return Json.line(fields);
  }

  private static String text(LockStatus status) {
    return Table.NAMED.row(
        TerminalText.shown(status.name()),
        status.holder().map(LeaderFormat::text).orElse("no leader")
            + ", "
            + status.waiters().size()
            + " waiting");
  }
}
