package io.holdfast.cli.lock;

import io.holdfast.cli.ExitCode;
import io.holdfast.cli.Json;
import io.holdfast.cli.Table;
import io.holdfast.cli.TerminalText;
import io.holdfast.cli.held.InspectCommand;
import io.holdfast.kv.Bucket;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.mutex.LockListing;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import java.util.List;
import picocli.CommandLine.Command;

/** Lists mutexes with their holders. */
@Command(
    name = "ls",
    aliases = "list",
    mixinStandardHelpOptions = true,
    description = "List locks that have a holder or waiters.")
final class LsCommand extends InspectCommand {
  private static final int MAX_WAITERS_SHOWN = 10;

  LsCommand() {
    super(Locks.BUCKET);
  }

  @Override
  protected int with(Locks locks) throws InterruptedException {
    List<String> names = locks.names();
    Bucket bucket = bucket();
    for (String name : names) {
      var keys = LockKeys.of(name);
      var listing = new LockListing(bucket.entries(keys.lock(), keys.tickets()));
      LockStatus lock = listing.status(keys);
      // A ticket has the same headers as a hold, including the host.
      List<LockStatus.Holder> waiters =
          listing.queue(keys).stream().map(LockRecord::holder).toList();
      if (json()) {
        var fields = HolderFormat.fields(lock);
        fields.put("waiters", waiters.stream().map(HolderFormat::waiterFields).toList());
        out().println(Json.line(fields));
      } else {
        print(lock, waiters);
      }
    }
    out().flush();
    return ExitCode.DONE;
  }

  private void print(LockStatus lock, List<LockStatus.Holder> waiters) {
    out().println(Table.NAMED.row(TerminalText.shown(lock.name()), HolderFormat.text(lock)));
    waiters.stream()
        .limit(MAX_WAITERS_SHOWN)
        .forEach(waiter -> out().println(Table.NAMED.row("", HolderFormat.waiter(waiter))));
    if (waiters.size() > MAX_WAITERS_SHOWN) {
      out().println(Table.NAMED.row("", "use --json to list the remaining waiters"));
    }
  }
}
