package io.holdfast.cli.held;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.console.internal.inspect.Buckets;
import io.holdfast.kv.Bucket;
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
 * @param coverage how many of the server's buckets those are
 */
public record StoreBuckets(KeyValueStore store, List<BucketConfig> list, Coverage coverage)
    implements Buckets {
  /** Which buckets the user could select. */
  public enum Coverage {
    ALL,
    /** The user may read some names, which need not exist yet. */
    SOME,
    /** The user may read none of the names that were tried. */
    NONE
  }

  /** Returns a default bucket, and the one that generated files give this user in its place. */
  public static List<String> usualNames(String bucket, ClientOptions client) {
    var own = client.user().filter(name -> name.matches("[\\w-]{1,64}"));
    return own.map(name -> List.of(bucket, bucket + "-" + name)).orElse(List.of(bucket));
  }

  /** Returns the warning for a user whose search was limited to {@code usual}. */
  static String cannotList(List<String> usual) {
    return "this user may not list buckets; name any other than '%s' with --bucket"
        .formatted(String.join("' and '", usual));
  }

  /** Selects all buckets or, if the user may not list them, the readable ones of {@code usual}. */
  public static StoreBuckets all(KeyValueStore store, List<String> usual)
      throws InterruptedException {
    try {
      return new StoreBuckets(
          store, store.buckets().stream().map(BucketStatus::config).toList(), Coverage.ALL);
    } catch (UnauthorisedException mayNotList) {
      var found = new ArrayList<BucketConfig>();
      int denied = 0;
      for (String name : usual) {
        try {
          found.add(store.bucket(name).status().config());
        } catch (UnauthorisedException unreadable) {
          denied++;
        } catch (NotFoundException _) {
          // The name was only a guess.
        }
      }
      return new StoreBuckets(
          store, List.copyOf(found), denied < usual.size() ? Coverage.SOME : Coverage.NONE);
    }
  }

  @Override
  public Bucket open(String bucket) throws InterruptedException {
    return store.bucket(bucket);
  }

  @Override
  public List<Entry> entries(String bucket, List<String> filters) throws InterruptedException {
    return store.bucket(bucket).entries(filters.toArray(String[]::new)).items();
  }
}
