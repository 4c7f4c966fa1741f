package io.holdfast.cli.settings;

import io.holdfast.cli.kv.BucketCommand;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.config.Rollout;
import io.holdfast.kv.Bucket;
import picocli.CommandLine.Command;

/** Discards the staged change. */
@Command(name = "drop", description = "Discard the staged change.")
final class DropCommand extends BucketCommand {
  @Override
  protected int with(Bucket bucket) throws Exception {
    var dropped = Rollout.on(bucket).drop().values().keySet();
    if (json()) {
      var fields = Fields.of("bucket", bucketName()).and("dropped", dropped);
      out().println(Json.line(fields));
    } else {
      out().println("dropped " + TerminalText.shown(String.join(", ", dropped)));
    }
    out().flush();
    return ExitCode.DONE;
  }
}
