package io.holdfast.cli.settings;

import io.holdfast.cli.kv.BucketCommand;
import io.holdfast.cli.kv.Filters;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.config.ConfigDiff;
import io.holdfast.config.ConfigWriter;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.watch.KeyFilter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Restores settings to an earlier revision. */
@Command(
    name = "rollback",
    description = {
      "Restore settings to an earlier revision. The rollback is a new change and can"
          + " itself be rolled back.",
      "'holdfast config history BUCKET' lists the revisions."
    })
final class RollBackCommand extends BucketCommand {
  @Mixin private DiffPrinter difference;
  @Mixin private MessageOption message;

  @Parameters(index = "1", paramLabel = "REVISION", description = "Revision to restore.")
  private long revision;

  @Parameters(
      index = "2..*",
      arity = "0..*",
      paramLabel = "FILTER",
      description = "Key filter: '*' matches one token, a final '>' matches the rest.")
  private List<String> filters = List.of(">");

  @Option(names = "--dry-run", description = "Show what would change, and change nothing.")
  private boolean dryRun;

  @Override
  protected void check() {
    Filters.check(filters);
  }

  @Override
  protected int with(Bucket bucket) throws Exception {
    var writer = ConfigWriter.on(bucket).withMessage(message.text());
    var now = writer.snapshot();
    var change = ConfigDiff.between(now, writer.at(revision)).only(KeyFilter.of(filters));
    StagedWarning.beforeWrite(err(), bucket, KeyFilter.of(filters)::matches);
    long done = dryRun ? now.revision() : writer.rollBack(revision, filters.toArray(String[]::new));
    difference.print(out(), json(), change, done, change.isEmpty() && done != now.revision());
    return ExitCode.DONE;
  }
}
