package io.holdfast.cli.kv;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Limits;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the value of a key. */
@Command(
    name = "get",
    description = {
      "Print the value of a key, followed by a newline.",
      "On a terminal, control characters are escaped. Use --raw for the exact bytes."
    })
final class GetCommand extends BucketCommand {
  @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
  private String key;

  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "Print the value at this revision, if it is still in the history.")
  private @Nullable Long revision;

  @Option(
      names = "--raw",
      description = "Print the exact bytes with no trailing newline, for files and pipes.")
  private boolean raw;

  @Override
  protected void check() {
    if (raw && json()) {
      throw new InvalidArgumentException("--raw and --json cannot be used together: choose one");
    }
    if (revision != null) {
      Limits.check("--revision", revision, 1);
    }
  }

  @Override
  protected int with(Bucket bucket) throws Exception {
    Optional<Entry> found = revision != null ? bucket.getRevision(key, revision) : bucket.get(key);
    Entry entry = found.orElseThrow(() -> new NotFoundException(missing()));
    if (json()) {
      printer().entry(entry);
    } else {
      write(entry.value());
    }
    return ExitCode.DONE;
  }

  /** Writes the exact bytes, except that control characters are escaped on a terminal. */
  private void write(Bytes value) throws IOException {
    if (!raw && TerminalText.isShown()) {
      System.out.println(TerminalText.lines(value.utf8()));
    } else {
      System.out.write(value.toArray());
      if (!raw) {
        System.out.println();
      }
    }
    System.out.flush();
  }

  private String missing() {
    String at = revision != null ? " at revision " + revision : "";
    return "no value for key '" + key + "'" + at + " in bucket '" + bucketName() + "'";
  }
}
