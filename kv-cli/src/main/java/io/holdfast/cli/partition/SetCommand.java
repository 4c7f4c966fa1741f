package io.holdfast.cli.partition;

import io.holdfast.cli.held.SearchingCommand;
import io.holdfast.election.Partitions;
import io.holdfast.election.internal.partition.PartitionReport;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The base class of the commands that read sets of partitions. They never create a bucket. */
abstract class SetCommand extends SearchingCommand {
  @Option(
      names = "--bucket",
      paramLabel = "BUCKET",
      description = "Bucket that stores the partitions (default: all buckets).")
  private @Nullable String bucket;

  /** Reads the sets of the named bucket, or else of all. */
  final List<PartitionReport> sets(KeyValueStore store) throws InterruptedException {
    if (bucket == null) {
      var buckets = search(store, Partitions.BUCKET);
      if (buckets.isPresent()) {
        return buckets.get().partitions(Instant.now());
      }
    }
    String only = bucket == null ? Partitions.BUCKET : bucket;
    try {
      var found = store.bucket(only).entries(PartitionReport.FILTERS.toArray(String[]::new));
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
}
