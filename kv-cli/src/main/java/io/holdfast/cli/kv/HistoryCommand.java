package io.holdfast.cli.kv;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.NotFoundException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints the retained history of a key, oldest first. */
@Command(
    name = "history",
    description =
        "Print the history of a key, oldest first. "
            + "Exits with 1 if it has none, as after it has expired.")
final class HistoryCommand extends BucketCommand {
  @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
  private String key;

  @Override
  protected int with(Bucket bucket) throws Exception {
    EntryPrinter printer = printer();
    List<Entry> kept = bucket.history(key).items();
    if (kept.isEmpty()) {
      throw new NotFoundException(
          "no history for key '" + key + "' in bucket '" + bucketName() + "'");
    }
    for (Entry entry : kept) {
      if (!printer.entry(entry)) {
        break;
      }
    }
    return ExitCode.DONE;
  }
}
