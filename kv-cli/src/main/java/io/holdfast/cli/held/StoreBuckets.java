package io.holdfast.cli.held;

import io.holdfast.console.internal.inspect.Buckets;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnauthorisedException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the buckets of a server. Immutable.
 *
 * @param list the buckets to examine
 * @param complete whether those are all buckets
 */
public record StoreBuckets(KeyValueStore store, List<BucketConfig> list, boolean complete)
    implements Buckets {
  /** Selects all buckets or, if the user may not list them, the readable ones of {@code usual}. */
  public static StoreBuckets all(KeyValueStore store, List<String> usual)
      throws InterruptedException {
    try {
      return new StoreBuckets(
          store, store.buckets().stream().map(BucketStatus::config).toList(), true);
    } catch (UnauthorisedException mayNotList) {
      var found = new ArrayList<BucketConfig>();
      for (String name : usual) {
        try {
          found.add(store.bucket(name).status().config());
        } catch (UnauthorisedException | NotFoundException unreadable) {
          // The name was only a guess.
        }
      }
      return new StoreBuckets(store, List.copyOf(found), false);
    }
  }

  @Override
  public List<Entry> entries(String bucket, List<String> filters) throws InterruptedException {
    return store.bucket(bucket).entries(filters.toArray(String[]::new)).items();
  }
}
