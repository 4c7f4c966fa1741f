package io.holdfast.config;

import io.holdfast.config.internal.binding.RecordBinding;
import io.holdfast.config.internal.naming.HiddenWrites;
import io.holdfast.config.internal.naming.KeyOrder;
import io.holdfast.config.internal.naming.RelatedEntries;
import io.holdfast.config.internal.rollout.StagedChanges;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Names;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result.Committed;
import io.holdfast.kv.Transaction.Result.Refused;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.kv.internal.MessageHeader;
import io.holdfast.kv.internal.WriteTurns;
import io.holdfast.kv.internal.WriteTurns.Committer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An atomic change to several keys. Create one with {@link ConfigWriter#edit} and apply it with
 * {@link #commit}. The last operation on each key wins. Not thread-safe.
 *
 * <p>A commit first reads the related keys. It keeps the {@linkplain #order order} of the keys, and
 * refuses a key that another stored form of the same setting would hide, such as {@code maxRetries}
 * beside {@code max-retries}, or {@code hosts.1} beside {@code hosts}.
 */
public final class ConfigEdit {
  /** Limits the attempts to keep the order of the keys while other writes intervene. */
  private static final int MAX_ATTEMPTS = 10;

  private final Bucket bucket;
  private final SortedMap<String, Operation> operations = new TreeMap<>();
  private List<String> order = List.of();
  private @Nullable Long revision;
  private String message = "";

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

  /**
   * Sets the order of some keys, for {@link ConfigSnapshot#orderedKeys} and the maps that Spring
   * binds. Other keys keep their positions. A key whose neighbours change is written again with its
   * value. A staged change cannot set an order.
   *
   * @param keys keys that are stored or that this edit writes; others are ignored
   * @return this edit
   */
  public ConfigEdit order(List<String> keys) {
    order = List.copyOf(keys);
    return this;
  }

  /**
   * Gives the reason for this change. It is stored with each key that the edit writes or deletes,
   * and appears in {@code holdfast config history}, the console and the audit log.
   *
   * @param message the reason, or an empty string for none
   * @return this edit
   * @throws InvalidArgumentException if the message is longer than 512 bytes of UTF-8
   */
  public ConfigEdit message(String message) {
    this.message = MessageHeader.check(message);
    return this;
  }

  /** Returns the message, or {@code fallback} if this edit has none. */
  String messageOr(String fallback) {
    return message.isEmpty() ? fallback : message;
  }

  boolean setsOrder() {
    return !order.isEmpty();
  }

  /** Returns a copy that later calls cannot change while a request is in flight. */
  ConfigEdit copy() {
    var copy = new ConfigEdit(bucket);
    copy.operations.putAll(operations);
    copy.order = order;
    copy.revision = revision;
    copy.message = message;
    return copy;
  }

  /** Refuses this edit if one of the {@code stored} keys would hide a written one. */
  void checkNotHidden(Set<String> stored) {
    var written = new HashSet<>(order);
    written.retainAll(stored);
    var deleted = new HashSet<String>();
    operations.forEach(
        (key, operation) -> (operation instanceof Operation.Put ? written : deleted).add(key));
    written.removeAll(deleted);
    HiddenWrites.check(stored, written, deleted);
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
    operations.forEach((key, operation) ->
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
   * Compares this edit with the current values, without writing. The stage fails with {@link
   * InvalidArgumentException} if a stored key would hide a written one.
   *
   * @return a stage with the changes that a commit would make
   */
  public CompletionStage<ConfigDiff> previewAsync() {
    ConfigEdit edit = copy();
    return ConfigWriter.on(bucket)
        .snapshotAsync()
        .thenApply(now -> {
          edit.checkNotHidden(now.keys());
          return ConfigDiff.between(now, Snapshots.after(now, edit.operations.values()));
        });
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
   * Writes all keys in one transaction. The stage fails like {@link Bucket#commitAsync}, or with
   * {@link InvalidArgumentException} if a stored key would hide a written one.
   *
   * <p>The edit takes its place in the client's write order: later writes wait until it has ended.
   *
   * @return a stage with the last revision of the transaction
   * @throws InvalidArgumentException if the edit has more than {@value Transaction#MAX_OPERATIONS}
   *     keys
   */
  public CompletionStage<Long> commitAsync() {
    ConfigEdit edit = checkedCopy();
    return WriteTurns.inTurn(bucket, committer -> edit.commit(committer, 1));
  }

  private ConfigEdit checkedCopy() {
    if (!operations.isEmpty() || order.isEmpty()) {
      var _ = new Transaction(conditions(), List.copyOf(operations.values()));
    }
    return copy();
  }

  private CompletionStage<Long> commit(Committer committer, int attempt) {
    List<Operation> plain = List.copyOf(operations.values());
    return (setsOrder() ? RelatedEntries.all(bucket) : RelatedEntries.of(bucket, operations))
        .thenCompose(found -> {
          found.ifPresent(now -> checkNotHidden(RelatedEntries.keys(now)));
          // The headers of its neighbours still hold the position of a key that lacks its own.
          if (order.isEmpty() && found.isEmpty()) {
            return write(committer, conditions(), plain, attempt);
          }
          Listing<Entry> now = found.orElseThrow(() -> cannotOrder("it cannot be listed"));
          List<Operation> ordered = KeyOrder.keep(now.items(), plain, order);
          if (ordered.isEmpty()) {
            if (revision != null && revision != now.revision()) {
              throw new WrongRevisionException(bucket.name(), revision, now.revision());
            }
            return CompletableFuture.completedFuture(now.revision());
          }
          var conditions = new ArrayList<>(conditions());
          if (attempt <= MAX_ATTEMPTS) {
            conditions.addAll(guards(now, ordered));
          } else if (setsOrder() || ordered.size() > plain.size()) {
            throw cannotOrder("it is written too often");
          }
          // The last attempt writes only this edit's keys, with the positions that it has read.
          return write(committer, conditions, ordered, attempt);
        });
  }

  /** Requires that the entries whose header is written are still those of the listing. */
  private List<Condition> guards(Listing<Entry> now, List<Operation> ordered) {
    Set<String> keys =
        ordered.stream()
            .filter(operation -> !operation.equals(operations.get(operation.key())))
            .map(Operation::key)
            .collect(Collectors.toSet());
    List<Condition> unchanged =
        now.items().stream()
            .filter(entry -> keys.contains(entry.key()))
            .<Condition>map(entry -> new Condition.KeyAt(entry.key(), entry.revision()))
            .toList();
    return setsOrder() || unchanged.size() >= Transaction.MAX_CONDITIONS
        ? List.of(new Condition.BucketAt(now.revision()))
        : unchanged;
  }

  private UnavailableException cannotOrder(String why) {
    return new UnavailableException(
        "cannot store the order of the keys in bucket '%s', so nothing was changed: %s"
            .formatted(bucket.name(), why));
  }

  private CompletionStage<Long> write(
      Committer committer, List<Condition> conditions, List<Operation> change, int attempt) {
    return committer
        .commit(
            new Transaction(conditions, ChangeMessages.add(change, operations.values(), message)))
        .thenCompose(result -> {
          if (result instanceof Committed done) {
            return CompletableFuture.completedFuture(done.firstRevision() + done.revisions() - 1);
          }
          var refusal = (Refused) result;
          if (refusal.conditionIndex() < conditions().size()) {
            throw refused(refusal);
          }
          return commit(committer, attempt + 1);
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
    ConfigEdit edit = checkedCopy();
    // This thread waits, so the edit follows earlier ones without holding other threads back.
    CompletionStage<Long> running =
        WriteTurns.<Committer>inTurn(bucket, CompletableFuture::completedFuture)
            .thenCompose(committer -> edit.commit(committer, 1));
    try {
      return Waiting.on(running);
    } catch (InterruptedException e) {
      // The edit goes on, and must not overwrite this thread's next write.
      var _ = WriteTurns.inTurn(bucket, committer -> running);
      throw e;
    }
  }
}
