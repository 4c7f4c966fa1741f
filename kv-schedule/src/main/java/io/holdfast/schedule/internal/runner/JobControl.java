package io.holdfast.schedule.internal.runner;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Waiting;
import io.holdfast.schedule.internal.model.JobSpec;
import io.holdfast.schedule.internal.model.JobState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Reads and controls jobs from any process by writing keys that the leader watches. Immutable.
 *
 * @param bucket the name of the bucket, which only a started scheduler creates
 */
public record JobControl(KeyValueStore store, String bucket) {
  /** Reads a job's state. Fails if no process has registered the job. */
  public CompletableFuture<JobState> state(String job) {
    JobSpec.checkName(job);
    return open(job)
        .thenCompose(opened -> state(opened, job, List.of(JobState.filter(job))))
        .toCompletableFuture();
  }

  /** Reads the state of every registered job, sorted by name. */
  public CompletableFuture<List<JobState>> states() {
    return store
        .bucketAsync(bucket)
        .thenCompose(opened -> opened.entriesAsync(JobState.ALL))
        .thenApply(found -> JobState.groupByJob(found.items()))
        .exceptionallyCompose(error ->
            isNotFound(error)
                ? CompletableFuture.completedStage(List.of())
                : CompletableFuture.failedStage(error))
        .toCompletableFuture();
  }

  /** Commits the transaction that {@code change} computes from the state, retrying on conflict. */
  public CompletableFuture<Void> change(
      String job, Function<JobState, Optional<Transaction>> change) {
    return change(job, List.of(JobState.filter(job)), change);
  }

  /** Like {@link #change(String, Function)}, for a state of the keys that match {@code filters}. */
  public CompletableFuture<Void> change(
      String job, List<String> filters, Function<JobState, Optional<Transaction>> change) {
    JobSpec.checkName(job);
    return open(job)
        .thenCompose(opened -> change(opened, job, filters, change))
        .toCompletableFuture();
  }

  /** Deletes a job's keys. The job may be unknown, because every process forgets it. */
  public CompletableFuture<Void> forget(String job) {
    return change(job, state -> Optional.of(state.forget()))
        .exceptionallyCompose(error ->
            isNotFound(error)
                ? CompletableFuture.completedStage(null)
                : CompletableFuture.failedStage(error));
  }

  private CompletionStage<Bucket> open(String job) {
    return store
        .bucketAsync(bucket)
        .exceptionallyCompose(error ->
            CompletableFuture.failedStage(isNotFound(error) ? unknown(job, bucket) : error));
  }

  private static boolean isNotFound(Throwable error) {
    return Waiting.causeOf(error) instanceof NotFoundException;
  }

  private static NotFoundException unknown(String job, String bucket) {
    return new NotFoundException(
        "job '"
            + job
            + "' is unknown in bucket '"
            + bucket
            + "': check the name, or start a process that defines it");
  }

  private static CompletionStage<Void> change(
      Bucket bucket,
      String job,
      List<String> filters,
      Function<JobState, Optional<Transaction>> change) {
    return state(bucket, job, filters)
        .thenCompose(state ->
            change
                .apply(state)
                .map(bucket::commitAsync)
                .orElseGet(() -> CompletableFuture.completedStage(null)))
        .thenCompose(result ->
            result instanceof Transaction.Result.Refused
                ? change(bucket, job, filters, change)
                : CompletableFuture.completedStage(null));
  }

  private static CompletionStage<JobState> state(Bucket bucket, String job, List<String> filters) {
    return bucket
        .entriesAsync(filters.toArray(String[]::new))
        .thenApply(found -> {
          var state = new JobState(job, found.items());
          if (!state.isKnown()) {
            throw unknown(job, bucket.name());
          }
          return state;
        });
  }
}
