package io.holdfast.election.internal.partition;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.KeyRange;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds the locks for which a successor has queued. */
final class Successors {
  /** For more locks, one listing of all tickets is cheaper. Few workers can hold that many. */
  private static final int MAX_COUNTED = 32 * KeyRange.MAX_RANGES;

  private Successors() {}

  /** Returns lock names, among them each of {@code locks} that has a ticket. */
  static CompletableFuture<Set<String>> find(Bucket bucket, List<String> locks) {
    if (locks.size() > MAX_COUNTED) {
      return bucket
          .keysAsync(PartitionReport.TICKETS)
          .thenApply(tickets -> Set.copyOf(LockKeys.names(tickets.items())))
          .toCompletableFuture();
    }
    CompletableFuture<Set<String>> found = CompletableFuture.completedFuture(Set.of());
    for (int from = 0; from < locks.size(); from += KeyRange.MAX_RANGES) {
      var some = locks.subList(from, Math.min(locks.size(), from + KeyRange.MAX_RANGES));
      found = found.thenCombine(count(bucket, some), Successors::union);
    }
    return found;
  }

  private static CompletableFuture<Set<String>> count(Bucket bucket, List<String> locks) {
    var queues = locks.stream().map(lock -> KeyRange.oldest(LockKeys.of(lock).queue(), 0)).toList();
    return bucket
        .rangesAsync(queues)
        .thenApply(results ->
            IntStream.range(0, locks.size())
                .filter(i -> results.items().get(i).count() > 0)
                .mapToObj(locks::get)
                .collect(Collectors.toSet()))
        .toCompletableFuture();
  }

  private static Set<String> union(Set<String> one, Set<String> other) {
    var all = new HashSet<>(one);
    all.addAll(other);
    return all;
  }
}
