package io.holdfast.kv;

/**
 * A checksum of a listing, which shows whether a copy is current without transferring it again. It
 * is not cryptographic. Immutable.
 *
 * @param hash depends on the revision and creation time of each entry, but not on their order
 * @param revision the bucket's revision at the time of the read
 */
public record ListingDigest(long hash, long revision) {
  /** Computes the digest of entries that have already been read. Their values are not needed. */
  public static ListingDigest of(Listing<? extends Entry> listing) {
    long hash = 0;
    for (Entry entry : listing.items()) {
      hash += mix(mix(entry.revision()) ^ entry.createdEpochNanos());
    }
    return new ListingDigest(hash, listing.revision());
  }

  /** Part of the wire extension, so it must not change. */
  private static long mix(long value) {
    long product = value * 0x9E3779B97F4A7C15L;
    product = (product ^ (product >>> 32)) * 0x9E3779B97F4A7C15L;
    return product ^ (product >>> 32);
  }
}
