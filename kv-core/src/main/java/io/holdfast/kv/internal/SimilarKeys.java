package io.holdfast.kv.internal;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Names;
import io.holdfast.kv.Transaction;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Selects the keys that may be another form of some settings, so that a writer need not read the
 * whole bucket to find them. Immutable.
 *
 * <p>Two keys are similar if their ASCII letters and digits agree, ignoring case, or those of one
 * agree with those before a list index of the other. So {@code mail.toHosts} is similar to {@code
 * mail.to-hosts[0].name}. Only hashes are compared, so a few other keys may be selected too.
 */
public final class SimilarKeys {
  private final List<String> keys;

  /** Whether a hash is that of one of the keys. */
  private final IntPredicate isNamed;

  /** The hashes of the keys, and of the lists that they may be a part of. */
  private final int[] ofKeysAndLists;

  /** A bucket that can select similar keys where they are stored. */
  public interface Store {
    /** Lists the live entries of the similar keys, or else all live entries. */
    CompletionStage<Listing<Entry>> entries(SimilarKeys similar);
  }

  /** Selects the keys that are similar to one of {@code keys}, which includes those. */
  public SimilarKeys(Collection<String> keys) {
    if (keys.size() > Transaction.MAX_OPERATIONS) {
      throw new InvalidArgumentException(
          "a listing of similar keys names %s keys, and the limit is %s: use several requests"
              .formatted(keys.size(), Transaction.MAX_OPERATIONS));
    }
    this.keys = keys.stream().map(Names::checkKey).toList();
    int[] named = keys.stream().mapToInt(key -> hash(key, list -> false)).sorted().toArray();
    this.isNamed = hash -> Arrays.binarySearch(named, hash) >= 0;
    var all = IntStream.builder();
    for (String key : keys) {
      all.add(
          hash(
              key,
              list -> {
                all.add(list);
                return false;
              }));
    }
    this.ofKeysAndLists = all.build().sorted().toArray();
  }

  /** Lists the live entries of the similar keys, or else all live entries. */
  public CompletionStage<Listing<Entry>> listIn(Bucket bucket) {
    return bucket instanceof Store store ? store.entries(this) : bucket.entriesAsync();
  }

  public List<String> keys() {
    return keys;
  }

  public boolean matches(String key) {
    return Arrays.binarySearch(ofKeysAndLists, hash(key, isNamed)) >= 0;
  }

  /** Hashes a key, or only its part before the first list index at which {@code stop} is true. */
  private static int hash(String key, IntPredicate stop) {
    int hash = 0;
    boolean startsPart = false;
    for (int i = 0; i < key.length(); i++) {
      char c = Character.toLowerCase(key.charAt(i));
      boolean digit = c >= '0' && c <= '9';
      if (digit && startsPart && stop.test(hash)) {
        break;
      }
      if (digit || (c >= 'a' && c <= 'z')) {
        hash = 131 * hash + c;
        startsPart = false;
      } else if (c == '.' || c == '[') {
        startsPart = true;
      }
    }
    return hash;
  }
}
