package io.holdfast.cli.lock;

import io.holdfast.cli.ExitCode;
import io.holdfast.cli.Json;
import io.holdfast.cli.TerminalText;
import io.holdfast.cli.held.InspectCommand;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.LockStatus.Grip;
import io.holdfast.locks.Locks;
import io.holdfast.locks.WaitChain;
import java.util.LinkedHashMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows the wait chain of a mutex and detects deadlocks. */
@Command(
    name = "why",
    mixinStandardHelpOptions = true,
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
    var chain = locks.why(name);
    if (json()) {
      var fields = new LinkedHashMap<String, Object>();
      fields.put("lock", name);
      fields.put("chain", chain.links().stream().map(HolderFormat::fields).toList());
      chain.deadlock().ifPresent(lock -> fields.put("deadlock", lock));
      out().println(Json.line(fields));
    } else {
      print(chain);
    }
    out().flush();
    return ExitCode.DONE;
  }

  private void print(WaitChain chain) {
    String before = "";
    for (LockStatus lock : chain.links()) {
      out().println(before + TerminalText.shown(lock.name()) + ": " + HolderFormat.text(lock));
      before = "and waits for ";
    }
    var last = chain.links().get(chain.links().size() - 1);
    if (chain.deadlock().isPresent()) {
      out().println(before + TerminalText.shown(chain.deadlock().get()) + ": a deadlock");
      out()
          .println(
              "unless another thread releases one of these locks, break the deadlock with"
                  + " 'holdfast lock evict'");
    } else if (last.holder().filter(holder -> holder.grip() == Grip.HELD).isPresent()) {
      out().println("and is not known to be waiting for another lock");
    }
  }
}
