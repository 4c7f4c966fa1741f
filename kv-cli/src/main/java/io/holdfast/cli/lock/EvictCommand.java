package io.holdfast.cli.lock;

import io.holdfast.cli.ExitCode;
import io.holdfast.cli.Json;
import io.holdfast.cli.TerminalText;
import io.holdfast.cli.held.InspectCommand;
import io.holdfast.locks.Locks;
import java.util.LinkedHashMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Evicts the holder of a mutex. */
@Command(
    name = "evict",
    mixinStandardHelpOptions = true,
    description = {
      "Evict the holder of a lock. The first waiter acquires it.",
      "The old holder is notified only afterwards. Until then, only the fencing token"
          + " protects against its writes."
    })
final class EvictCommand extends InspectCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the lock.")
  private String name;

  EvictCommand() {
    super(Locks.BUCKET);
  }

  @Override
  protected int with(Locks locks) throws InterruptedException {
    var holder = evict(locks, "holds lock", name);
    if (json()) {
      var fields = new LinkedHashMap<String, Object>();
      fields.put("lock", name);
      fields.put("evicted", holder.owner());
      fields.put("token", holder.token().toString());
      out().println(Json.line(fields));
    } else {
      out()
          .println(
              TerminalText.shown(holder.owner())
                  + " no longer holds '"
                  + TerminalText.shown(name)
                  + "'");
    }
    out().flush();
    return ExitCode.DONE;
  }
}
