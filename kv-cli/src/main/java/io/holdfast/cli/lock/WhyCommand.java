package io.holdfast.cli.lock;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.Entry;
import io.holdfast.locks.LockStatus.Grip;
import io.holdfast.locks.Locks;
import io.holdfast.locks.internal.inspect.LockState;
import io.holdfast.locks.internal.inspect.LockTable;
import io.holdfast.locks.internal.inspect.WaitGraph;
import java.util.List;
import java.util.Map;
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
final class WhyCommand extends LockSearchCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the lock.")
  private String name;

  @Override
  protected int with(Locks locks) throws InterruptedException {
    Map<String, List<Entry>> searched = search(LockTable.filters(name));
    boolean inUse = false;
    for (var found : searched.entrySet()) {
      // Only a bucket that has the lock is read in full.
      inUse |= !found.getValue().isEmpty() && explain(found.getKey());
    }
    if (!inUse) {
      printFree(List.copyOf(searched.keySet()));
    }
    out().flush();
    return ExitCode.DONE;
  }

  /** Prints the chain of each kind of lock with the name, and returns whether there is one. */
  private boolean explain(String bucket) throws InterruptedException {
    var table = new LockTable(entries(bucket, LockTable.FILTERS));
    var graph = new WaitGraph(table);
    List<LockState> named =
        locksIn(bucket, table).stream().filter(lock -> lock.name().equals(name)).toList();
    for (LockState lock : named) {
      WaitGraph.Chain chain = graph.chain(lock);
      if (json()) {
        out().println(Json.line(fields(chain).and("bucket", bucket)));
      } else {
        print(bucket, chain, graph);
      }
    }
    return !named.isEmpty();
  }

  private void printFree(List<String> searched) {
    var table = new LockTable(List.of());
    LockState free = table.mutex(name);
    if (json()) {
      out().println(Json.line(fields(new WaitGraph(table).chain(free)).and("searched", searched)));
    } else {
      out().println(TerminalText.shown(name) + ": " + HolderFormat.text(free));
      if (!hasNamedBucket()) {
        out()
            .println(
                "buckets searched: "
                    + (searched.isEmpty() ? "none found" : String.join(", ", searched)));
      }
    }
  }

  private Fields fields(WaitGraph.Chain chain) {
    var fields =
        Fields.of("lock", name)
            .and("chain", chain.links().stream().map(HolderFormat::fields).toList());
    LockState deadlock = chain.deadlock();
    if (deadlock != null) {
      fields.put("deadlock", deadlock.name());
    }
    return fields;
  }

  private void print(String bucket, WaitGraph.Chain chain, WaitGraph graph) {
    String before = "";
    String where = where(bucket);
    for (LockState lock : chain.links()) {
      out()
          .println(
              before + TerminalText.shown(lock.name()) + where + ": " + HolderFormat.text(lock));
      where = "";
      before = lock.holders().size() > 1 ? "and one of them waits for " : "and waits for ";
    }
    LockState last = chain.links().get(chain.links().size() - 1);
    LockState deadlock = chain.deadlock();
    if (deadlock != null) {
      out().println(before + TerminalText.shown(deadlock.name()) + ": a deadlock");
      out()
          .println(
              "unless another thread releases one of these locks, break the deadlock with"
                  + " 'holdfast lock evict"
                  + (bucket.equals(Locks.BUCKET) ? "" : " --bucket " + bucket)
                  + "'");
    } else if (graph.hasWaitingHolder(last)) {
      out().println(before + "a lock above, but another holder can still release a permit");
    } else if (last.holders().stream().anyMatch(holder -> holder.details().grip() == Grip.HELD)) {
      out().println("and is not known to be waiting for another lock");
    }
  }
}
