package io.holdfast.config.internal.sync;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import io.holdfast.kv.ListingDigest;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A listing that can be revalidated at constant cost, like an HTTP response with an ETag.
 * Immutable.
 *
 * <p>The validator is the bucket's status. A write changes its revision, a removal that no watch
 * reports changes its counts, and a recreated bucket has another incarnation. A store that was
 * restored and written again can reach the same status, so the newest small entry is compared too.
 * If the status has changed, the digest of the matching entries decides, so that writes to other
 * keys cause no transfer.
 */
public final class CachedListing {
  private static final int MAX_SAMPLE_BYTES = 1024;

  private final Listing<Entry> listing;
  private final @Nullable BucketStatus validator;
  private final @Nullable Entry sample;

  private CachedListing(Listing<Entry> listing, @Nullable BucketStatus before) {
    this.listing = listing;
    // The revisions differ after a concurrent write, or when a lagging replica has answered.
    this.validator = before != null && before.lastRevision() == listing.revision() ? before : null;
    this.sample =
        listing.items().stream()
            .filter(entry -> entry.value().length() <= MAX_SAMPLE_BYTES)
            .max(Comparator.comparingLong(Entry::revision))
            .orElse(null);
  }

  /** Returns the current entries, reusing those of {@code previous} if they have not changed. */
  public static CompletionStage<CachedListing> read(
      Bucket bucket, List<String> filters, @Nullable CachedListing previous) {
    // The status comes first, so that a change during the listing fails the next validation.
    return bucket
        .statusAsync()
        .handle((status, failure) -> {
          if (failure != null && isOutage(Waiting.causeOf(failure))) {
            return CompletableFuture.<CachedListing>failedStage(failure);
          }
          // The status is null for a user who may not read it.
          return previous == null
              ? list(bucket, filters, status)
              : previous.revalidate(bucket, filters, status);
        })
        .thenCompose(Function.identity());
  }

  /** Returns a listing that a watch has kept current. */
  public static CachedListing of(Listing<Entry> listing) {
    return new CachedListing(listing, null);
  }

  /** Returns the entries. */
  public Listing<Entry> listing() {
    return listing;
  }

  private CompletionStage<CachedListing> revalidate(
      Bucket bucket, List<String> filters, @Nullable BucketStatus status) {
    if (status != null && status.equals(validator)) {
      return ifSampleMatches(bucket, filters, status);
    }
    return bucket
        .digestAsync(filters.toArray(String[]::new))
        .thenCompose(digest ->
            digest.revision() >= listing.revision()
                    && digest.hash() == ListingDigest.of(listing).hash()
                ? new CachedListing(new Listing<>(listing.items(), digest.revision()), status)
                    .ifSampleMatches(bucket, filters, status)
                : list(bucket, filters, status));
  }

  private CompletionStage<CachedListing> ifSampleMatches(
      Bucket bucket, List<String> filters, @Nullable BucketStatus status) {
    return sampleMatches(bucket)
        .thenCompose(
            same -> same ? CompletableFuture.completedStage(this) : list(bucket, filters, status));
  }

  private static CompletionStage<CachedListing> list(
      Bucket bucket, List<String> filters, @Nullable BucketStatus before) {
    return bucket
        .entriesAsync(filters.toArray(String[]::new))
        .thenApply(found -> new CachedListing(found, before));
  }

  private CompletionStage<Boolean> sampleMatches(Bucket bucket) {
    Entry expected = sample;
    if (expected == null) {
      return CompletableFuture.completedStage(true);
    }
    return bucket
        .getAsync(expected.key())
        .handle((found, failure) ->
            failure == null && found.isPresent() && sameWrite(expected, found.get()));
  }

  private static boolean isOutage(Throwable failure) {
    return failure instanceof UnavailableException || failure instanceof OverloadedException;
  }

  private static boolean sameWrite(Entry a, Entry b) {
    return a.revision() == b.revision()
        && a.createdEpochNanos() == b.createdEpochNanos()
        && a.value().equals(b.value());
  }
}
