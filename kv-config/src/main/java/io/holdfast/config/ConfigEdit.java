package io.holdfast.config;

import io.holdfast.config.internal.binding.RecordBinding;
import io.holdfast.config.internal.rollout.StagedChanges;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result.Committed;
import io.holdfast.kv.Transaction.Result.Refused;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WrongRevisionException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An atomic change to several keys. Create one with {@link ConfigWriter#edit} and apply it with
 * {@link #commit}. The last operation on each key wins. Not thread-safe.
 */
public final class ConfigEdit {
  private final Bucket bucket;
  private final SortedMap<String, Operation> operations = new TreeMap<>();
  private @Nullable Long revision;

  ConfigEdit(Bucket bucket) {
    this.bucket = bucket;
  }

  /**
   * Sets a key, in the format that {@link ConfigView} reads. A record is written as one key per
   * component under {@code key}. An empty {@code Optional} deletes the key.
   *
   * @param key the key, or the key prefix for a record
   * @param value a string, number, boolean, duration, enum, list of these, optional or record
   * @return this edit
   * @throws InvalidArgumentException if the key is invalid, the type is unsupported, or a list
   *     element contains a comma or has surrounding whitespace
   */
  public ConfigEdit put(String key, Object value) {
    if (value instanceof Record record) {
      for (var component : record.getClass().getRecordComponents()) {
        String inner = RecordBinding.key(key, component);
        put(inner, RecordBinding.valueIn(record, component, inner));
      }
      return this;
    }
    if (value instanceof Optional<?> maybe) {
      return maybe.isPresent() ? put(key, maybe.get()) : delete(key);
    }
    operations.put(checked(key), Operation.Put.of(key, Bytes.utf8(text(key, value))));
    return this;
  }

  /**
   * Deletes a key if it exists.
   *
   * @param key the key to delete
   * @return this edit
   * @throws InvalidArgumentException if the key is invalid or reserved
   */
  public ConfigEdit delete(String key) {
    operations.put(checked(key), Operation.Delete.of(key));
    return this;
  }

  private static String checked(String key) {
    if (key.equals(StagedChanges.KEY)) {
      throw new InvalidArgumentException(
          "'" + key + "' is reserved for the staged change: use another key");
    }
    return Names.checkKey(key);
  }

  /** Returns the new value of each key; an empty optional means deletion. */
  SortedMap<String, Optional<String>> values() {
    var values = new TreeMap<String, Optional<String>>();
    operations.forEach(
        (key, operation) ->
            values.put(
                key,
                operation instanceof Operation.Put put
                    ? Optional.of(put.value().utf8())
                    : Optional.empty()));
    return values;
  }

  /**
   * Makes the commit fail with {@link WrongRevisionException} if the bucket has been written to
   * since a revision.
   *
   * @param revision the expected revision of the bucket, usually that of a snapshot you read
   * @return this edit
   */
  public ConfigEdit onlyAt(long revision) {
    this.revision = revision;
    return this;
  }

  /**
   * Compares this edit with the current values, without writing.
   *
   * @return a stage with the changes that a commit would make
   */
  public CompletionStage<ConfigDiff> previewAsync() {
    return ConfigWriter.on(bucket)
        .snapshotAsync()
        .thenApply(now -> ConfigDiff.between(now, now.after(operations.values())));
  }

  /**
   * Compares this edit with the current values, without writing.
   *
   * @return the changes that a commit would make
   * @throws InterruptedException if interrupted while waiting
   */
  public ConfigDiff preview() throws InterruptedException {
    return Waiting.on(previewAsync());
  }

  private static String text(String key, Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(each -> element(key, each)).collect(Collectors.joining(", "));
    }
    if (value instanceof Enum<?> constant) {
      return constant.name();
    }
    if (value instanceof CharSequence
        || value instanceof Number
        || value instanceof Boolean
        || value instanceof Duration) {
      return value.toString();
    }
    throw new InvalidArgumentException(
        "'"
            + key
            + "' cannot be set to a "
            + value.getClass().getName()
            + ": use a string, number, boolean, Duration, enum, list or record");
  }

  private static String element(String key, Object value) {
    String text = text(key, value);
    if (value instanceof List<?> || text.contains(",") || !text.equals(text.strip())) {
      throw new InvalidArgumentException(
          "'"
              + key
              + "' has a list element that is nested, contains a comma or has surrounding"
              + " whitespace");
    }
    return text;
  }

  /**
   * Writes all keys in one transaction. The stage fails like {@link Bucket#commitAsync}.
   *
   * @return a stage with the last revision of the transaction
   * @throws InvalidArgumentException if the edit has more than {@value Transaction#MAX_OPERATIONS}
   *     keys
   */
  public CompletionStage<Long> commitAsync() {
    var all = new Transaction(conditions(), List.copyOf(operations.values()));
    return bucket
        .commitAsync(all)
        .thenApply(
            result -> {
              if (result instanceof Committed done) {
                return done.firstRevision() + done.revisions() - 1;
              }
              throw refused((Refused) result);
            });
  }

  /** Returns the preconditions. {@link #refused} converts a failed one to an exception. */
  List<Condition> conditions() {
    return revision == null ? List.of() : List.of(new Condition.BucketAt(revision));
  }

  RuntimeException refused(Refused result) {
    return revision == null
        ? new IllegalStateException("an unconditional transaction was rejected: " + result)
        : new WrongRevisionException(bucket.name(), revision, result.actualRevision());
  }

  /**
   * Writes all keys in one transaction; see {@link #commitAsync}.
   *
   * @return the last revision of the transaction
   * @throws InterruptedException if interrupted while waiting
   */
  public long commit() throws InterruptedException {
    return Waiting.on(commitAsync());
  }
}
