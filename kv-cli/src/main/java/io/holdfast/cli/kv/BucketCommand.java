package io.holdfast.cli.kv;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The base class of commands on one bucket, with the connection and output options. */
public abstract class BucketCommand implements Callable<Integer> {
  /** Above any server's value limit; keeps endless input from exhausting memory. */
  private static final int MAX_INPUT = 64 * 1024 * 1024;

  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket.")
  private String bucketName;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  private @Nullable KeyValueStore connected;

  @Override
  public final Integer call() throws Exception {
    check();
    return client.call(store -> {
      connected = store;
      return with(store.bucket(bucketName));
    });
  }

  /** Validates the arguments before connecting. */
  protected void check() {}

  /** Runs the command and returns the exit code. */
  protected abstract int with(Bucket bucket) throws Exception;

  /** Returns the bucket's store, while {@link #with} runs. */
  protected final KeyValueStore store() {
    return Objects.requireNonNull(connected);
  }

  protected final String bucketName() {
    return bucketName;
  }

  protected final boolean json() {
    return json;
  }

  protected final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  protected final PrintWriter err() {
    return spec.commandLine().getErr();
  }

  final EntryPrinter printer() {
    return new EntryPrinter(out(), json, TerminalText.isShown());
  }

  /** Returns the argument's bytes, or reads standard input if it is {@code -}. */
  protected static Bytes value(String argument) {
    return argument.equals("-") ? standardInput() : Bytes.utf8(argument);
  }

  private static Bytes standardInput() {
    byte[] read;
    try {
      read = System.in.readNBytes(MAX_INPUT + 1);
    } catch (IOException e) {
      throw new InvalidArgumentException(
          "cannot read the value from standard input: " + e.getMessage(), e);
    }
    if (read.length > MAX_INPUT) {
      throw new InvalidArgumentException(
          "the value on standard input is longer than " + MAX_INPUT + " bytes");
    }
    return Bytes.wrap(read);
  }
}
