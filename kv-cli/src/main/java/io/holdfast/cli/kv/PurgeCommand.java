package io.holdfast.cli.kv;

import io.holdfast.kv.Bucket;
import picocli.CommandLine.Command;

/** Deletes a key with its history. */
@Command(
    name = "purge",
    description = {
      "Delete a key and its history. Prints the purge marker's revision.",
      "As in NATS, this writes a marker and succeeds even if the key does not exist. Use"
          + " --revision for a conditional purge."
    })
final class PurgeCommand extends RemoveCommand {
  @Override
  boolean isIrreversible() {
    return true;
  }

  @Override
  long remove(Bucket bucket, String key) throws InterruptedException {
    return bucket.purge(key);
  }

  @Override
  long remove(Bucket bucket, String key, long expected) throws InterruptedException {
    return bucket.purge(key, expected);
  }
}
