package io.holdfast.config;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.simulation.support.ForwardingBucket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A bucket that applies calls at once, but delays the replies of one method. */
abstract class SlowAnswers extends ForwardingBucket {
  private final Scheduler time;
  private final Duration travel;
  private int given;

  private SlowAnswers(Bucket target, Duration travel, Scheduler time) {
    super(target);
    this.time = time;
    this.travel = travel;
  }

  static SlowAnswers toListings(Bucket target, Duration travel, Scheduler time) {
    return new SlowAnswers(target, travel, time) {
      @Override
      public CompletionStage<Listing<Entry>> entriesAsync(String... filters) {
        return delayed(super.entriesAsync(filters));
      }
    };
  }

  static SlowAnswers toGets(Bucket target, Duration travel, Scheduler time) {
    return new SlowAnswers(target, travel, time) {
      @Override
      public CompletionStage<Optional<Entry>> getAsync(String key, Consistency consistency) {
        return delayed(super.getAsync(key, consistency));
      }
    };
  }

  /** Returns the number of delayed replies. */
  int given() {
    return given;
  }

  <T> CompletionStage<T> delayed(CompletionStage<T> answer) {
    given++;
    var later = new CompletableFuture<T>();
    answer.whenComplete((found, failure) ->
        time.schedule(
            travel,
            () -> {
              if (failure == null) {
                later.complete(found);
              } else {
                later.completeExceptionally(failure);
              }
            }));
    return later;
  }
}
