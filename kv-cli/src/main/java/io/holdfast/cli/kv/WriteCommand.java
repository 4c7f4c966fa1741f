package io.holdfast.cli.kv;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.kv.WriteOptions;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The base class of commands that write a value and print its revision. */
abstract class WriteCommand extends BucketCommand {
  @Parameters(
      index = "1",
      paramLabel = "KEY",
      description =
          "Key, as tokens joined by '.'. All NATS clients accept letters, digits and - _"
              + " / =; spaces, '*' and '>' are not allowed.")
  private String key;

  @Parameters(index = "2", paramLabel = "VALUE", description = "The value; - reads standard input.")
  private String value;

  @Mixin private TtlOption ttl;

  /** Writes the value and returns its revision. */
  abstract long write(Bucket bucket, String key, Bytes value, WriteOptions options)
      throws InterruptedException;

  /** Rejects keys with wildcards, which a server would store but no client could read back. */
  @Override
  protected final void check() {
    Names.checkKey(key);
    if (key.indexOf('*') >= 0 || key.indexOf('>') >= 0) {
      throw new InvalidArgumentException(
          "key '" + key + "' has a wildcard, '*' or '>': " + Names.KEY_CHARACTERS);
    }
  }

  @Override
  protected final int with(Bucket bucket) throws Exception {
    long revision = write(bucket, key, value(value), ttl.writeOptions());
    printer().revision(bucketName(), key, revision);
    return ExitCode.DONE;
  }
}
