package io.holdfast.locks.internal.protocol;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Names;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.locks.Group;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The keys of one group; see {@code docs/contributing/lock-protocol.md}.
 *
 * @param name the unescaped group name
 * @param prefix the prefix of its members' keys
 */
public record GroupKeys(String name, String prefix) {
  private static final String MEMBER_PREFIX = LockLayout.MEMBER_PREFIX;

  public static GroupKeys of(String name) {
    return new GroupKeys(name, MEMBER_PREFIX + LockKeys.token("group", name) + '.');
  }

  public static boolean isMember(String key) {
    return key.startsWith(MEMBER_PREFIX);
  }

  /**
   * Returns the key of a member.
   *
   * @throws InvalidArgumentException if the ID is empty or too long
   */
  public String key(String id) {
    String key = prefix + LockKeys.token("member", id);
    if (key.length() > Names.MAX_KEY_BYTES) {
      throw new InvalidArgumentException(
          "cannot join group '%s' as '%s': the two names are too long together; shorten one"
              .formatted(name, id));
    }
    return key;
  }

  /** Returns a filter for all members. */
  public String filter() {
    return prefix + '*';
  }

  /** Returns the options with which a member's key is written. */
  public static WriteOptions options(LeaseRef lease, String owner) {
    return WriteOptions.DEFAULT.ownedBy(lease).headers(LockRecord.ownerHeaders(owner));
  }

  /**
   * Removes a member, and completes with whether it was there. Its lease, which owns nothing else,
   * is left to expire.
   */
  public CompletionStage<Boolean> evict(KeyValueStore store, String id) {
    String key = key(id);
    return store
        .bucketAsync(LockLayout.LEASES_BUCKET)
        .thenCompose(bucket ->
            store.capabilities().ownedKeys() ? purge(bucket, key) : purgePlain(bucket, key));
  }

  private static CompletionStage<Boolean> purge(Bucket bucket, String key) {
    var removal =
        Transaction.when(new Condition.KeyLive(key))
            .then(new Operation.Purge(key, Headers.NONE, MarkerTimes.MARKER));
    return bucket
        .commitAsync(removal.build())
        .thenApply(Transaction.Result.Committed.class::isInstance);
  }

  /** Plain NATS has no transactions, and the bucket's TTL removes the marker. */
  private static CompletionStage<Boolean> purgePlain(Bucket bucket, String key) {
    return bucket
        .getAsync(key)
        .thenCompose(found -> bucket.purgeAsync(key).thenApply(purged -> found.isPresent()));
  }

  public Group.Member member(Entry entry) {
    return new Group.Member(
        LockKeys.decode(entry.key().substring(prefix.length())),
        LeaseRecord.ownerOf(entry),
        entry.value());
  }

  /** Converts live entries to members, sorted by ID. */
  public List<Group.Member> members(List<Entry> entries) {
    return entries.stream()
        .map(this::member)
        .sorted(Comparator.comparing(Group.Member::id))
        .toList();
  }
}
