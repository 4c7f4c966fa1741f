package io.holdfast.cli.kv;

import io.holdfast.kv.Bucket;
import picocli.CommandLine.Command;

/** Deletes a key but keeps its history. */
@Command(
    name = "del",
    aliases = "delete",
    description = {
      "Delete a key but keep its history. Prints the delete marker's revision.",
      "As in NATS, this writes a marker and succeeds even if the key does not exist. Use"
          + " --revision for a conditional delete."
    })
final class DelCommand extends RemoveCommand {
  @Override
  boolean isIrreversible() {
    return false;
  }

  @Override
  long remove(Bucket bucket, String key) throws InterruptedException {
    return bucket.delete(key);
  }

  @Override
  long remove(Bucket bucket, String key, long expected) throws InterruptedException {
    return bucket.delete(key, expected);
  }
}
