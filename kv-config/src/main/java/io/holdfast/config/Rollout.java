package io.holdfast.config;

import io.holdfast.config.internal.naming.RelatedEntries;
import io.holdfast.config.internal.rollout.StagedChanges;
import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result.Committed;
import io.holdfast.kv.Transaction.Result.Refused;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.kv.internal.MessageHeader;
import io.holdfast.kv.internal.WriteTurns;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Rolls out a configuration change gradually. A change is staged for an {@link Audience}, which can
 * be widened, and is then promoted to all instances or dropped. A bucket has at most one staged
 * change. Immutable.
 *
 * <p>Only named instances see a staged change; see {@link ConfigOptions#instance(String)}. Besides
 * the failures of {@link Bucket}, operations on the staged change fail with {@link
 * NotFoundException} if there is none, and with {@link WrongRevisionException} if it is modified
 * concurrently.
 */
public final class Rollout {
  /** Every version can promote this many keys in one transaction. */
  private static final int MAX_KEYS = 127;

  private final Bucket bucket;
  private final String message;

  private Rollout(Bucket bucket, String message) {
    this.bucket = bucket;
    this.message = message;
  }

  /**
   * Creates a rollout handle without contacting the store.
   *
   * @param bucket the bucket that holds the configuration
   * @return the handle
   */
  public static Rollout on(Bucket bucket) {
    return new Rollout(bucket, "");
  }

  /**
   * Returns a handle that promotes with a {@linkplain ConfigEdit#message message}, and gives it to
   * a staged edit that has none. Without one, a promotion keeps the message of the staged change.
   *
   * @param message the reason for the change, or an empty string for none
   * @return a copy with the message
   * @throws InvalidArgumentException if the message is too long
   */
  public Rollout withMessage(String message) {
    return new Rollout(bucket, MessageHeader.check(message));
  }

  /**
   * Stages a change. The result fails with {@link AlreadyExistsException} if another change is
   * staged, and with {@link InvalidArgumentException} if a stored key would hide a staged one.
   *
   * @param edit the change
   * @param audience the instances that will see it
   * @return a stage with the revision of the staged change
   * @throws InvalidArgumentException if the edit is empty, has more than 127 keys or sets an order
   */
  public CompletionStage<Long> stageAsync(ConfigEdit edit, Audience audience) {
    var values = edit.values();
    if (values.isEmpty() || values.size() > MAX_KEYS) {
      throw new InvalidArgumentException(
          "a staged change must have 1 to " + MAX_KEYS + " keys, got " + values.size());
    }
    if (edit.setsOrder()) {
      throw new InvalidArgumentException(
          "a staged change cannot set the order of keys: commit the order separately");
    }
    ConfigEdit checked = edit.copy();
    var conditions = new ArrayList<Condition>(edit.conditions());
    conditions.add(new Condition.KeyAbsent(StagedChanges.KEY));
    var change = new StagedChange(0, audience, values, "");
    Operation put = Operation.Put.of(StagedChanges.KEY, StagedChanges.encode(change));
    var write =
        new Transaction(conditions, List.of(ChangeMessages.add(put, edit.messageOr(message))));
    return WriteTurns.inTurn(
            bucket,
            committer ->
                RelatedEntries.all(bucket)
                    .thenCompose(found -> {
                      found.ifPresent(now -> checked.checkNotHidden(RelatedEntries.keys(now)));
                      return committer.commit(write);
                    }))
        .thenApply(result -> {
          if (result instanceof Refused refused
              && refused.conditionIndex() < conditions.size() - 1) {
            throw edit.refused(refused);
          }
          if (result instanceof Committed done) {
            return done.firstRevision();
          }
          throw new AlreadyExistsException(
              "bucket '"
                  + bucket.name()
                  + "' already has a staged change: promote or drop it first");
        });
  }

  /**
   * Stages a change; see {@link #stageAsync}.
   *
   * @param edit the change, with 1 to 127 keys
   * @param audience the instances that will see it
   * @return the revision of the staged change
   * @throws AlreadyExistsException if another change is staged
   * @throws InterruptedException if interrupted while waiting
   */
  public long stage(ConfigEdit edit, Audience audience) throws InterruptedException {
    return Waiting.on(stageAsync(edit, audience));
  }

  /**
   * Reads the staged change.
   *
   * @return a stage with the change, or empty if there is none
   */
  public CompletionStage<Optional<StagedChange>> stagedAsync() {
    return bucket.getAsync(StagedChanges.KEY).thenApply(found -> found.map(StagedChanges::read));
  }

  /**
   * Reads the staged change.
   *
   * @return the change, or empty if there is none
   * @throws InterruptedException if interrupted while waiting
   */
  public Optional<StagedChange> staged() throws InterruptedException {
    return Waiting.on(stagedAsync());
  }

  /**
   * Replaces the audience of the staged change, and reinstates the change if it was withdrawn.
   *
   * @param audience the new audience
   * @return a stage with the updated change
   */
  public CompletionStage<StagedChange> updateAudienceAsync(Audience audience) {
    return change((entry, staged) ->
        StagedChanges.update(
            bucket, entry, new StagedChange(staged.revision(), audience, staged.values(), "")));
  }

  /**
   * Replaces the audience of the staged change; see {@link #updateAudienceAsync}.
   *
   * @param audience the new audience
   * @return the updated change
   * @throws InterruptedException if interrupted while waiting
   */
  public StagedChange updateAudience(Audience audience) throws InterruptedException {
    return Waiting.on(updateAudienceAsync(audience));
  }

  /**
   * Applies the staged change to all instances in one transaction. The result fails with {@link
   * NotFoundException} if the change was withdrawn, and with {@link InvalidConfigException} if it
   * would undo a change that was written after it was staged.
   *
   * @return a stage with the last revision of the transaction
   */
  public CompletionStage<Long> promoteAsync() {
    return inTurn(promotion -> change(promotion::promote));
  }

  /**
   * Does the same as {@link #promoteAsync()}, unless an instance rejects the change. In that case
   * the result fails with an {@link InvalidConfigException} that names the instances.
   *
   * @param fleet the instance reports to check
   * @return a stage with the last revision of the transaction
   */
  public CompletionStage<Long> promoteAsync(Fleet fleet) {
    return inTurn(promotion ->
        change((entry, staged) -> {
          var refusals = fleet.refusalsOf(staged);
          if (!refusals.isEmpty()) {
            throw new InvalidConfigException(
                "the staged change of bucket '"
                    + bucket.name()
                    + "' is refused by "
                    + refusals.size()
                    + " of "
                    + fleet.instances().size()
                    + " instances: "
                    + String.join("; ", refusals));
          }
          return promotion.promote(entry, staged);
        }));
  }

  /**
   * Promotes the staged change even if that undoes newer changes. The result fails with {@link
   * NotFoundException} if the change was withdrawn.
   *
   * @return a stage with the last revision of the transaction
   */
  public CompletionStage<Long> forcePromoteAsync() {
    return inTurn(
        promotion -> change((entry, staged) -> promotion.commit(entry, staged, List.of())));
  }

  /**
   * Promotes the staged change even if that undoes newer changes; see {@link #forcePromoteAsync}.
   *
   * @return the last revision of the transaction
   * @throws InterruptedException if interrupted while waiting
   */
  public long forcePromote() throws InterruptedException {
    return Waiting.on(forcePromoteAsync());
  }

  /**
   * Applies the staged change to all instances in one transaction.
   *
   * @return the last revision of the transaction
   * @throws NotFoundException if no change is staged or it was withdrawn
   * @throws InvalidConfigException if it would undo a newer change
   * @throws InterruptedException if interrupted while waiting
   */
  public long promote() throws InterruptedException {
    return Waiting.on(promoteAsync());
  }

  /**
   * Promotes the staged change unless an instance rejects it.
   *
   * @param fleet the instance reports to check
   * @return the last revision of the transaction
   * @throws InvalidConfigException if an instance rejects the change, or it would undo a newer one
   * @throws InterruptedException if interrupted while waiting
   */
  public long promote(Fleet fleet) throws InterruptedException {
    return Waiting.on(promoteAsync(fleet));
  }

  /**
   * Discards the staged change, so its audience reverts to the stored values.
   *
   * @return a stage with the discarded change
   */
  public CompletionStage<StagedChange> dropAsync() {
    return change((entry, staged) ->
        bucket.deleteAsync(StagedChanges.KEY, entry.revision()).thenApply(revision -> staged));
  }

  /**
   * Discards the staged change, so its audience reverts to the stored values.
   *
   * @return the discarded change
   * @throws InterruptedException if interrupted while waiting
   */
  public StagedChange drop() throws InterruptedException {
    return Waiting.on(dropAsync());
  }

  private CompletionStage<Long> inTurn(Function<Promotion, CompletionStage<Long>> steps) {
    return WriteTurns.inTurn(
        bucket, committer -> steps.apply(new Promotion(bucket, committer, message)));
  }

  private <T> CompletionStage<T> change(BiFunction<Entry, StagedChange, CompletionStage<T>> next) {
    return bucket
        .getAsync(StagedChanges.KEY)
        .thenCompose(found -> {
          Entry entry =
              found.orElseThrow(() ->
                  new NotFoundException("nothing is staged in bucket '" + bucket.name() + "'"));
          return next.apply(entry, StagedChanges.read(entry));
        });
  }
}
