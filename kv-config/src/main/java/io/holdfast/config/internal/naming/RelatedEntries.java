package io.holdfast.config.internal.naming;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Operation;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.SimilarKeys;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Reads the entries that {@link HiddenWrites} and {@link KeyOrder} need for a change. A result is
 * empty if the bucket is too large to list, or the user may not list it.
 */
public final class RelatedEntries {
  private RelatedEntries() {}

  /** Reads the whole bucket. */
  public static CompletionStage<Optional<Listing<Entry>>> all(Bucket bucket) {
    return ifPossible(bucket.entriesAsync());
  }

  /** Reads enough for a change that sets no order, given the operation on each of its keys. */
  public static CompletionStage<Optional<Listing<Entry>>> of(
      Bucket bucket, Map<String, Operation> change) {
    var similar = new SimilarKeys(change.keySet());
    return ifPossible(
        similar
            .listIn(bucket)
            .thenCompose(found -> {
              // A store that cannot select keys has listed them all.
              boolean whole = !keys(found).stream().allMatch(similar::matches);
              return whole || suffices(found, change)
                  ? CompletableFuture.completedFuture(found)
                  : bucket.entriesAsync();
            }));
  }

  public static Set<String> keys(Listing<Entry> listing) {
    return listing.items().stream().map(Entry::key).collect(Collectors.toSet());
  }

  /** Other keys matter to close a gap in the order, and may show that a seeming list is a map. */
  private static boolean suffices(Listing<Entry> similar, Map<String, Operation> change) {
    var written = new HashSet<String>();
    var deleted = new HashSet<String>();
    change.forEach(
        (key, operation) -> (operation instanceof Operation.Put ? written : deleted).add(key));
    return HiddenWrites.hiding(keys(similar), written, deleted).isEmpty()
        && similar.items().stream()
            .filter(entry -> deleted.contains(entry.key()))
            .allMatch(entry -> OrderHeader.in(entry.headers()).isEmpty());
  }

  private static CompletionStage<Optional<Listing<Entry>>> ifPossible(
      CompletionStage<Listing<Entry>> listing) {
    return listing
        .thenApply(Optional::of)
        .exceptionallyCompose(failure -> {
          Throwable cause = Waiting.causeOf(failure);
          return cause instanceof UnauthorisedException || cause instanceof LimitExceededException
              ? CompletableFuture.completedFuture(Optional.empty())
              : CompletableFuture.failedFuture(failure);
        });
  }
}
