package io.holdfast.cli.settings;

import io.holdfast.cli.kv.BucketCommand;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.config.ConfigDiff;
import io.holdfast.config.ConfigWriter;
import io.holdfast.kv.Bucket;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows the differences between two revisions. */
@Command(name = "diff", description = "Show the differences between two revisions.")
final class DiffCommand extends BucketCommand {
  @Mixin private DiffPrinter difference;

  @Parameters(index = "1", paramLabel = "FROM", description = "Old revision.")
  private long from;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "TO",
      description = "New revision (default: the latest).")
  private @Nullable Long to;

  @Override
  protected int with(Bucket bucket) throws Exception {
    var writer = ConfigWriter.on(bucket);
    var after = to == null ? writer.snapshot() : writer.at(to);
    var change = ConfigDiff.between(writer.at(from), after);
    difference.print(out(), json(), change, after.revision());
    return ExitCode.DONE;
  }
}
