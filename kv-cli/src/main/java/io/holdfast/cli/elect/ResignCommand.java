package io.holdfast.cli.elect;

import io.holdfast.cli.held.InspectCommand;
import io.holdfast.cli.support.Confirmation;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.election.Elections;
import io.holdfast.locks.Locks;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Forces an election's leader to resign. */
@Command(
    name = "resign",
    description = {
      "Force the leader to resign. The longest-waiting candidate takes over.",
      "The old leader is notified only afterwards. Until then, only fencing with the"
          + " epoch protects against its writes."
    })
final class ResignCommand extends InspectCommand {
  @Mixin private Confirmation confirmation = new Confirmation();

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the election.")
  private String name;

  ResignCommand() {
    super(Elections.BUCKET);
  }

  @Override
  protected int with(Locks locks) throws InterruptedException {
    confirmation.ask("Force the leader of '" + name + "' to resign?");
    var leader = evict(locks, "leads election", name);
    if (json()) {
      var fields = new Fields();
      fields.put("election", name);
      fields.put("resigned", leader.owner());
      fields.put("epoch", leader.token().toString());
      out().println(Json.line(fields));
    } else {
      out()
          .println(
              TerminalText.shown(leader.owner())
                  + " no longer leads '"
                  + TerminalText.shown(name)
                  + "'");
    }
    return ExitCode.DONE;
  }
}
