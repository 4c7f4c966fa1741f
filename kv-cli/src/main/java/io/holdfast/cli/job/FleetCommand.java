package io.holdfast.cli.job;

import io.holdfast.cli.ClientOptions;
import io.holdfast.cli.ExitCode;
import io.holdfast.cli.Json;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Jobs;
import java.io.PrintWriter;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The base class of job commands. They inspect and control jobs without running any. */
abstract class FleetCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Option(
      names = "--bucket",
      paramLabel = "BUCKET",
      defaultValue = Jobs.BUCKET,
      description = "Bucket that stores the jobs (default: ${DEFAULT-VALUE}).")
  private String bucket;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Override
  public final Integer call() throws Exception {
    return client.call(
        store -> {
          if (!bucket.equals(Jobs.BUCKET)) {
            requireBucket(store);
          }
          try (var jobs = Jobs.on(store, (LocksOptions options) -> options.bucket(bucket))) {
            with(jobs);
          }
          spec.commandLine().getOut().flush();
          return ExitCode.DONE;
        });
  }

  /** Fails on a misspelled bucket name instead of creating the bucket. */
  private void requireBucket(KeyValueStore store) throws InterruptedException {
    try {
      store.bucket(bucket);
    } catch (NotFoundException e) {
      // The usual advice, 'kv add', would create a bucket that cannot store jobs.
      throw new NotFoundException(
          "bucket '%s' does not exist: check its name; the first job creates it".formatted(bucket),
          e);
    }
  }

  /** Runs the command. */
  abstract void with(Jobs jobs) throws InterruptedException;

  /** Prints {@code text}, or {@code fields} if JSON output was requested. */
  final void print(String text, Map<String, ?> fields) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(json ? Json.line(fields) : text);
  }
}
