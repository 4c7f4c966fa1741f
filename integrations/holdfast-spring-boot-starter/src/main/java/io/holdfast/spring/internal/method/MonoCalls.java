package io.holdfast.spring.internal.method;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** Adapts Reactor, which is optional, to stages. */
final class MonoCalls {
  private MonoCalls() {}

  static boolean isMono(Class<?> type) {
    return type.getName().equals("reactor.core.publisher.Mono");
  }

  /** Runs the method under its lock, and converts the method's result with the given function. */
  interface Locked {
    CompletableFuture<Object> run(Function<Object, CompletionStage<Object>> toStage);
  }

  /** A class of its own, so that only a method that returns a Mono loads Reactor. */
  static final class Deferred {
    private Deferred() {}

    /** Returns a Mono that acquires the lock for each subscription. */
    static Object of(Locked call) {
      return Mono.deferContextual(
          context ->
              Mono.fromFuture(
                  call.run(
                      result ->
                          ((Mono<?>) result).cast(Object.class).contextWrite(context).toFuture())));
    }
  }
}
