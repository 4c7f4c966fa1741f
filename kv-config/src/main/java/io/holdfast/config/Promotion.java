package io.holdfast.config;

import io.holdfast.config.internal.naming.KeyOrder;
import io.holdfast.config.internal.naming.RelatedEntries;
import io.holdfast.config.internal.rollout.StagedChanges;
import io.holdfast.config.internal.rollout.StagedKeys;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result.Committed;
import io.holdfast.kv.Transaction.Result.Refused;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.kv.internal.MessageHeader;
import io.holdfast.kv.internal.WriteTurns.Committer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Turns a staged change into stored values, for {@link Rollout}. Immutable. */
final class Promotion {
  private final Bucket bucket;
  private final Committer committer;

  /** The message of the promotion, or empty to keep that of the staged change. */
  private final String message;

  Promotion(Bucket bucket, Committer committer, String message) {
    this.bucket = bucket;
    this.committer = committer;
    this.message = message;
  }

  /** Promotes the change unless that would undo a newer one. */
  CompletionStage<Long> promote(Entry entry, StagedChange staged) {
    return StagedKeys.read(bucket, staged)
        .thenCompose(keys -> {
          if (staged.withdrawn().isEmpty() && !keys.changed().isEmpty()) {
            throw new InvalidConfigException(
                "promoting the staged change of bucket '%s' would undo a newer change of %s: drop it, or force the promotion"
                    .formatted(bucket.name(), String.join(", ", keys.changed())));
          }
          return commit(entry, staged, keys.unchanged());
        });
  }

  /** Promotes the change if the conditions hold. */
  CompletionStage<Long> commit(Entry entry, StagedChange staged, List<Condition> unchanged) {
    if (!staged.withdrawn().isEmpty()) {
      throw new NotFoundException(
          "the staged change of bucket '"
              + bucket.name()
              + "' was withdrawn because "
              + staged.withdrawn()
              + ": drop it, or set its audience again to reinstate it");
    }
    var conditions = new ArrayList<Condition>();
    conditions.add(new Condition.KeyAt(StagedChanges.KEY, entry.revision()));
    conditions.addAll(unchanged);
    var plain = new ArrayList<Operation>(List.of(Operation.Delete.of(StagedChanges.KEY)));
    staged
        .values()
        .forEach((key, value) ->
            plain.add(
                value
                    .<Operation>map(text -> Operation.Put.of(key, Bytes.utf8(text)))
                    .orElseGet(() -> Operation.Delete.of(key))));
    String reason = message.isEmpty() ? MessageHeader.in(entry.headers()).orElse("") : message;
    return RelatedEntries.all(bucket)
        .thenCompose(found -> committer.commit(keepingOrder(found, conditions, plain, reason)))
        .thenApply(result -> revision(result, entry));
  }

  /** Rewriting the neighbours of deleted keys must not undo a concurrent write to them. */
  private static Transaction keepingOrder(
      Optional<Listing<Entry>> found,
      List<Condition> conditions,
      List<Operation> plain,
      String reason) {
    List<Operation> ordered =
        ChangeMessages.add(
            found.map(now -> KeyOrder.keep(now.items(), plain, List.of())).orElse(plain),
            plain,
            reason);
    if (ordered.size() == plain.size()) {
      return new Transaction(conditions, ordered);
    }
    if (conditions.size() == Transaction.MAX_CONDITIONS) {
      throw new InvalidArgumentException(
          "the staged change has too many keys to keep the order of the others: stage it in two parts");
    }
    var all = new ArrayList<>(conditions);
    all.add(new Condition.BucketAt(found.orElseThrow().revision()));
    return new Transaction(all, ordered);
  }

  private long revision(Transaction.Result result, Entry expected) {
    if (result instanceof Committed done) {
      return done.firstRevision() + done.revisions() - 1;
    }
    if (result instanceof Refused refused && refused.conditionIndex() > 0) {
      throw new InvalidConfigException(
          "a staged key or its neighbour in bucket '"
              + bucket.name()
              + "' was written during the promotion: check it, and try again");
    }
    long actual = result instanceof Refused refused ? refused.actualRevision() : 0;
    throw new WrongRevisionException(bucket.name(), StagedChanges.KEY, expected.revision(), actual);
  }
}
