package io.holdfast.net.remote.internal.watch;

import io.holdfast.kv.Entry;
import io.holdfast.kv.ListingDigest;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.net.remote.internal.request.StreamClient;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Computes digests on plain NATS, without listing the keys again while they are unchanged. Stored
 * messages are only ever removed, so if none is newer than a listing and their number is the same,
 * they are the listed ones. Thread-safe.
 */
public final class ConsumerDigests {
  private static final int MAX_CACHED = 256;

  /** Fewer messages are cheaper to list than to count. */
  private static final int MIN_MESSAGES_PER_FILTER = 16;

  private record Query(String bucket, List<String> filters) {}

  /** The messages that a query matched, of which {@code newest} is the last revision. */
  private record Listed(long incarnation, long newest, long messages, long hash) {}

  private final WatchManager watches;
  private final ConsumerListing listing;

  /** Each value is verified before it is used, so concurrent listings may overwrite each other. */
  private final Map<Query, Listed> cache =
      Collections.synchronizedMap(
          new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Query, Listed> eldest) {
              return size() > MAX_CACHED;
            }
          });

  public ConsumerDigests(WatchManager watches, ConsumerListing listing) {
    this.watches = watches;
    this.listing = listing;
  }

  public CompletionStage<ListingDigest> digest(String bucket, List<String> filters) {
    var query = new Query(bucket, filters);
    Listed listed = cache.get(query);
    if (listed == null) {
      return list(query);
    }
    // The state comes first, so that the counts cover the revision that is reported.
    return watches
        .streams()
        .bucketState(bucket, Call.Lane.NORMAL)
        .thenCompose(state ->
            state.incarnation() != listed.incarnation()
                ? list(query)
                : isUnchanged(query, listed)
                    .thenCompose(unchanged ->
                        unchanged
                            ? CompletableFuture.completedStage(
                                new ListingDigest(listed.hash(), state.lastRevision()))
                            : list(query)));
  }

  /** Looks for newer messages last, to find any that made up for a removal in the count. */
  private CompletionStage<Boolean> isUnchanged(Query query, Listed listed) {
    return hasMessages(query, 1, listed.messages())
        // A stream that was restored from a backup may have older messages instead.
        .thenCombine(hasMessages(query, listed.newest(), 1), Boolean::logicalAnd)
        .thenCompose(kept ->
            kept
                ? hasMessages(query, listed.newest() + 1, 0)
                : CompletableFuture.completedStage(false));
  }

  private CompletionStage<Boolean> hasMessages(Query query, long fromRevision, long expected) {
    CompletionStage<Long> total = CompletableFuture.completedStage(0L);
    for (String filter : KeyFilters.of(query.filters()).serverFilters()) {
      total = total.thenCombine(count(query.bucket(), filter, fromRevision), Long::sum);
    }
    return total.thenApply(found -> found == expected);
  }

  /** Counts with a consumer that delivers nothing, because it has no subscriber. */
  private CompletionStage<Long> count(String bucket, String filter, long fromRevision) {
    var consumer =
        new ConsumerRequest(
            bucket,
            watches.newName(),
            watches.transport().inbox(),
            List.of(filter),
            ConsumerRequest.Policy.FROM,
            fromRevision,
            false,
            watches.heartbeat());
    return watches
        .requester()
        .send(Call.read("count the keys of bucket '" + bucket + "'", consumer.create()))
        .whenComplete((reply, failure) -> watches.transport().publish(consumer.deleteSubject()))
        .thenApply(reply -> {
          JsonFields info = StreamClient.result(reply, bucket);
          return info.number("num_pending", 0) + info.object("delivered").number("consumer_seq", 0);
        });
  }

  private CompletionStage<ListingDigest> list(Query query) {
    cache.remove(query);
    var live = new LiveEntries();
    return listing
        .retained(query.bucket(), query.filters(), false, live)
        .thenApply(revision -> {
          var digest = ListingDigest.of(live.at(revision));
          Entry newest = live.newest();
          if (newest != null
              && live.messages() / MIN_MESSAGES_PER_FILTER >= query.filters().size()) {
            long incarnation = newest.bucket().incarnation();
            cache.put(
                query, new Listed(incarnation, newest.revision(), live.messages(), digest.hash()));
          }
          return digest;
        });
  }
}
