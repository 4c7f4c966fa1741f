package io.holdfast.cli.kv;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.WriteOptions;
import picocli.CommandLine.Command;

/** Writes a value only if the key does not exist. */
@Command(
    name = "create",
    description = "Write a value only if the key does not exist, and print its revision.")
final class CreateCommand extends WriteCommand {
  @Override
  long write(Bucket bucket, String key, Bytes value, WriteOptions options)
      throws InterruptedException {
    return bucket.create(key, value, options);
  }
}
