package io.holdfast.config;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.time.Scheduler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A bucket that applies calls at once, but delays the replies of one method. */
final class SlowAnswers {
  private final Scheduler time;
  private final Duration travel;
  private final Bucket bucket;
  private int given;

  /** Delays the replies of {@code method} by {@code travel}. */
  SlowAnswers(Bucket of, String method, Duration travel, Scheduler time) {
    this.time = time;
    this.travel = travel;
    this.bucket =
        (Bucket)
            Proxy.newProxyInstance(
                Bucket.class.getClassLoader(),
                new Class<?>[] {Bucket.class},
                (proxy, called, arguments) -> {
                  if (called.getName().equals("direct")) {
                    return proxy;
                  }
                  try {
                    Object answer = called.invoke(of, arguments);
                    return called.getName().equals(method)
                        ? delayed((CompletionStage<?>) answer)
                        : answer;
                  } catch (InvocationTargetException e) {
                    throw e.getTargetException();
                  }
                });
  }

  /** The bucket. */
  Bucket bucket() {
    return bucket;
  }

  /** Returns the number of delayed replies. */
  int given() {
    return given;
  }

  private <T> CompletionStage<T> delayed(CompletionStage<T> answer) {
    given++;
    var later = new CompletableFuture<T>();
    answer.whenComplete(
        (found, failure) ->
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
