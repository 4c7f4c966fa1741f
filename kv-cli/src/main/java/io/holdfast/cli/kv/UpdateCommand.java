package io.holdfast.cli.kv;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.WriteOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Writes a value only if the key is at the expected revision. */
@Command(
    name = "update",
    description =
        "Write a value only if the key is at the given revision, and print the new revision.")
final class UpdateCommand extends WriteCommand {
  @Parameters(index = "3", paramLabel = "REVISION", description = "Expected revision of the key.")
  private long expected;

  @Override
  long write(Bucket bucket, String key, Bytes value, WriteOptions options)
      throws InterruptedException {
    return bucket.update(key, value, expected, options);
  }
}
