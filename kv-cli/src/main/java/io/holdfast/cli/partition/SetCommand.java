package io.holdfast.cli.partition;

import io.holdfast.cli.held.StoreBuckets;
import io.holdfast.cli.held.StoreBuckets.Coverage;
import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Json;
import io.holdfast.election.Partitions;
import io.holdfast.election.internal.partition.PartitionReport;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The base class of the commands that read sets of partitions. They never create a bucket. */
abstract class SetCommand implements Callable<Integer> {
  @Spec CommandSpec spec;
  @Mixin private ClientOptions client;

  @Option(
      names = "--bucket",
      paramLabel = "BUCKET",
      description = "Bucket that stores the partitions (default: all buckets).")
  private @Nullable String bucket;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Override
  public final Integer call() throws Exception {
    return client.call(
        store -> {
          with(store);
          spec.commandLine().getOut().flush();
          return ExitCode.DONE;
        });
  }

  /** Runs the command. */
  abstract void with(KeyValueStore store) throws InterruptedException;

  /** Reads the sets of the named bucket, or else of all. */
  final List<PartitionReport> sets(KeyValueStore store) throws InterruptedException {
    if (bucket == null) {
      List<String> usual = StoreBuckets.usualNames(Partitions.BUCKET, client);
      var buckets = StoreBuckets.all(store, usual);
      if (buckets.coverage() != Coverage.ALL && !json) {
        spec.commandLine()
            .getErr()
            .printf(
                "holdfast: this user may not list buckets; name any other than '%s' with --bucket%n",
                String.join("' and '", usual));
      }
      if (buckets.coverage() != Coverage.NONE) {
        return buckets.partitions(Instant.now());
      }
    }
    String only = bucket == null ? Partitions.BUCKET : bucket;
    try {
      var found = store.bucket(only).entries(PartitionReport.PLANS, PartitionReport.LOCKS);
      return PartitionReport.of(only, found.items(), Instant.now());
    } catch (NotFoundException e) {
      if (only.equals(Partitions.BUCKET)) {
        return List.of();
      }
      throw new NotFoundException(
          "bucket '%s' does not exist: check its name; the first worker creates it".formatted(only),
          e);
    }
  }

  /** Reads the sets with a name, of which each bucket may have one. Fails if there is none. */
  final List<PartitionReport> named(KeyValueStore store, String name) throws InterruptedException {
    var found = sets(store).stream().filter(set -> set.set().equals(name)).toList();
    if (found.isEmpty()) {
      throw new NotFoundException(
          "partition set '" + name + "' is unknown: 'holdfast partition ls' lists the sets");
    }
    return found;
  }

  /** Prints {@code text}, or {@code fields} if JSON output was requested. */
  final void print(String text, Map<String, ?> fields) {
    spec.commandLine().getOut().println(json ? Json.line(fields) : text);
  }
}
