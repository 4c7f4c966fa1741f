package io.holdfast.cli.lock;

import io.holdfast.cli.held.InspectCommand;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.locks.LockStatus.Grip;
import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.inspect.LockState;
import io.holdfast.locks.internal.inspect.LockTable;
import io.holdfast.locks.internal.inspect.WaitGraph;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows the wait chain of a lock and detects deadlocks. */
@Command(
    name = "why",
    description = {
      "Show a lock's wait chain: its holder, the lock that holder is waiting for, and so on.",
      "Detects deadlocks across processes, provided each lock was requested by a blocking"
          + " call on the thread that holds the previous one."
    })
final class WhyCommand extends InspectCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the lock.")
  private String name;

  WhyCommand() {
    super(Locks.BUCKET);
  }

  @Override
  protected int with(Locks locks) throws InterruptedException {
    LockKeys.token(name); // Rejects an invalid name.
    var table = new LockTable(entries(LockTable.FILTERS));
    var graph = new WaitGraph(table);
    List<LockState> named =
        table.locks().stream().filter(lock -> lock.name().equals(name)).toList();
    if (named.isEmpty()) {
      named = List.of(table.mutex(name));
    }
    for (LockState lock : named) {
      WaitGraph.Chain chain = graph.chain(lock);
      if (json()) {
        printJson(chain);
      } else {
        print(chain, graph);
      }
    }
    out().flush();
    return ExitCode.DONE;
  }

  private void printJson(WaitGraph.Chain chain) {
    var fields =
        Fields.of("lock", name)
            .and("chain", chain.links().stream().map(HolderFormat::fields).toList());
    LockState deadlock = chain.deadlock();
    if (deadlock != null) {
      fields.put("deadlock", deadlock.name());
    }
    out().println(Json.line(fields));
  }

  private void print(WaitGraph.Chain chain, WaitGraph graph) {
    String before = "";
    for (LockState lock : chain.links()) {
      out().println(before + TerminalText.shown(lock.name()) + ": " + HolderFormat.text(lock));
      before = lock.holders().size() > 1 ? "and one of them waits for " : "and waits for ";
    }
    LockState last = chain.links().get(chain.links().size() - 1);
    LockState deadlock = chain.deadlock();
    if (deadlock != null) {
      out().println(before + TerminalText.shown(deadlock.name()) + ": a deadlock");
      out()
          .println(
              "unless another thread releases one of these locks, break the deadlock with"
                  + " 'holdfast lock evict'");
    } else if (graph.hasWaitingHolder(last)) {
      out().println(before + "a lock above, but another holder can still release a permit");
    } else if (last.holders().stream().anyMatch(holder -> holder.details().grip() == Grip.HELD)) {
      out().println("and is not known to be waiting for another lock");
    }
  }
}
