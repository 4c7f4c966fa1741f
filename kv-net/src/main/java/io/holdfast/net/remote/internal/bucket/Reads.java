package io.holdfast.net.remote.internal.bucket;

import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.ListingDigest;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.internal.SimilarKeys;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The read operations, implemented once per server type. Thread-safe. */
public interface Reads {
  /** Reads a key's latest entry, which may be a marker. */
  CompletionStage<Optional<Entry>> newest(String bucket, String key, Consistency consistency);

  /** Reads a key's entry at a revision, which may be a marker. */
  CompletionStage<Optional<Entry>> at(String bucket, String key, long revision);

  /** Lists the current entries of matching keys, in revision order. */
  CompletionStage<Listing<Entry>> list(String bucket, List<String> filters, boolean values);

  /** Lists the current entries of similar keys, or else all. */
  default CompletionStage<Listing<Entry>> similar(String bucket, SimilarKeys similar) {
    return list(bucket, List.of(">"), true);
  }

  /** Reads a key's retained entries, oldest first. */
  CompletionStage<Listing<Entry>> history(String bucket, String key);

  /** Computes the digest of the matching entries. */
  CompletionStage<ListingDigest> digest(String bucket, List<String> filters);

  /** Reads ranges. A server without an index lists all matching keys. */
  default CompletionStage<Listing<RangeResult>> ranges(String bucket, List<KeyRange> ranges) {
    return list(bucket, ranges.stream().map(KeyRange::filter).toList(), true)
        .thenApply(live -> RangeResult.selectAll(ranges, live));
  }
}
