package io.holdfast.server;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.WrongRevisionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** One client's random writes to keys of its own, and their replay in order on a model. */
final class GeneratedWrites {
  private static final int KEYS = 60;
  private static final int[] SIZES = {0, 10, 10, 10, 3_000, 5_000, 40_000, 100_000};
  private static final Duration HOUR = Duration.ofHours(1);
  private static final long CONDITION_FAILED = -1;
  private static final long NOT_WRITTEN = -2;

  /** The result is the write's revision, or {@link #CONDITION_FAILED}. */
  private interface Write extends Function<Bucket, CompletionStage<Long>> {}

  private record Sent(Write write, CompletableFuture<Long> result) {}

  private final String prefix;
  private final Bucket bucket;
  private final Bucket model;
  private final Random random;
  private final Map<String, Long> firstRevisions = new HashMap<>();
  private final LeaseRef lease;
  private final List<Sent> sent = new ArrayList<>();
  private final List<String> differences = new ArrayList<>();

  /** Creates the keys, at the same revisions in both buckets. */
  GeneratedWrites(String name, Bucket bucket, Bucket model, Random random)
      throws InterruptedException {
    // An application may use the words of the lock protocol for its keys.
    this.prefix =
        List.of("lock.", "lease.", "queue.", "order.").get(random.nextInt(4)) + name + ".";
    this.bucket = bucket;
    this.model = model;
    this.random = random;
    var all = Transaction.always();
    for (int i = 0; i <= KEYS; i++) {
      all.then(Operation.Put.of(prefix + i, Bytes.EMPTY).withTtl(Ttl.of(HOUR)));
    }
    long first = revision(bucket.commit(all.build()));
    if (revision(model.commit(all.build())) != first) {
      throw new AssertionError("the model starts at other revisions");
    }
    for (int i = 0; i <= KEYS; i++) {
      firstRevisions.put(prefix + i, first + i);
    }
    // No write changes the last key.
    this.lease = new LeaseRef(prefix + KEYS, first + KEYS);
  }

  void sendNext() {
    Write write = next();
    sent.add(
        new Sent(
            write,
            write.apply(random.nextInt(4) == 0 ? bucket.direct() : bucket).toCompletableFuture()));
  }

  private Write next() {
    String key = key();
    long at = firstRevisions.get(key);
    Bytes value = value();
    WriteOptions options = options();
    return switch (random.nextInt(12)) {
      case 0, 1, 2 -> to -> to.putAsync(key, value, options);
      case 3 -> to -> to.createAsync(key, value, options);
      case 4 -> to -> to.updateAsync(key, value, at, options);
      case 5 -> to -> to.deleteAsync(key);
      case 6 -> to -> to.deleteAsync(key, at);
      case 7 -> random.nextBoolean() ? to -> to.purgeAsync(key) : to -> to.purgeAsync(key, at);
      default -> {
        var transaction =
            random.nextInt(5) == 0 ? Transaction.always() : Transaction.when(condition());

        String other = key();
        if (!other.equals(key) && random.nextInt(3) == 0) {
          transaction.then(Operation.Delete.of(other));
        }
        Transaction built = transaction.then(operation(key)).build();
        yield to -> to.commitAsync(built).thenApply(GeneratedWrites::revision);
      }
    };
  }

  private Operation operation(String key) {
    return switch (random.nextInt(5)) {
      case 0 -> options().put(key, value());
      case 1 -> new Operation.Purge(key, Headers.NONE, Ttl.of(HOUR));
      case 2 ->
          new Operation.HandOver(
              key, prefix + "waiting.", Headers.NONE, Ttl.of(HOUR), Ttl.of(HOUR));
      default -> Operation.Delete.of(key);
    };
  }

  private Condition condition() {
    String key = key();
    return switch (random.nextInt(9)) {
      case 0 -> new Condition.KeyAt(key, firstRevisions.get(key));
      case 1 -> new Condition.KeyAbsent(key);
      case 2 -> new Condition.KeyLive(key);
      case 3 -> new Condition.KeyUntraced(prefix + "never");
      case 4 -> new Condition.LeaseAlive(lease);
      case 5 -> new Condition.FewerUnder(prefix, KEYS / 2);
      case 6 -> new Condition.NewestUnder(prefix + "waiting.", 0);
      case 7 -> new Condition.OldestUnder(prefix, firstRevisions.get(key));
      default -> new Condition.KeyAt(prefix + KEYS, firstRevisions.get(prefix + KEYS));
    };
  }

  private String key() {
    return prefix + random.nextInt(KEYS);
  }

  private Bytes value() {
    byte[] bytes = new byte[SIZES[random.nextInt(SIZES.length)]];
    Arrays.fill(bytes, (byte) sent.size());
    return Bytes.wrap(bytes);
  }

  private WriteOptions options() {
    return switch (random.nextInt(3)) {
      case 0 -> WriteOptions.DEFAULT.ttl(HOUR);
      case 1 -> WriteOptions.DEFAULT.ownedBy(lease);
      default -> WriteOptions.DEFAULT;
    };
  }

  /** Applies the writes that the store decided to the model. Returns how many took effect. */
  int replayInOrder() throws InterruptedException {
    int applied = 0;
    long newest = 0;
    for (int i = 0; i < sent.size(); i++) {
      long actual = outcome(sent.get(i).result());
      if (actual == NOT_WRITTEN) {
        continue;
      }
      long expected = outcome(sent.get(i).write().apply(model).toCompletableFuture());
      if ((actual > 0) != (expected > 0)) {
        differences.add(
            "write %d of %s had result %d, but %d in order".formatted(i, prefix, actual, expected));
      } else if (actual > 0 && actual < newest) {
        differences.add(
            "write %d of %s has revision %d, before %d".formatted(i, prefix, actual, newest));
      }
      newest = Math.max(newest, actual);
      applied += actual > 0 ? 1 : 0;
    }
    for (String key : firstRevisions.keySet()) {
      if (!bucket.get(key).map(Entry::value).equals(model.get(key).map(Entry::value))) {
        differences.add(key + " ends with another value");
      }
    }
    return applied;
  }

  List<String> differences() {
    return differences;
  }

  private static long outcome(CompletableFuture<Long> result) {
    try {
      return result.join();
    } catch (CompletionException e) {
      Throwable cause = e.getCause();
      if (cause instanceof WrongRevisionException || cause instanceof AlreadyExistsException) {
        return CONDITION_FAILED;
      }
      if (cause instanceof OverloadedException || cause instanceof UnavailableException) {
        return NOT_WRITTEN;
      }
      throw e;
    }
  }

  private static long revision(Transaction.Result result) {
    return result instanceof Transaction.Result.Committed committed
        ? committed.firstRevision()
        : CONDITION_FAILED;
  }
}
