package io.holdfast.spring.internal.reactive;

import io.holdfast.spring.internal.hold.Call;
import io.holdfast.spring.internal.hold.CurrentCall;
import java.util.Objects;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/** Carries calls in Reactor's context. */
public final class ContextCalls {
  /**
   * The blocking call that built a pipeline. It may not be waiting for the pipeline, so it guards
   * the pipeline's transactions but does not share its lock with the pipeline's calls.
   */
  private record Creator(Call call) {}

  private ContextCalls() {}

  /** Returns the innermost reactive call. */
  static @Nullable Call get(ContextView context) {
    return context.getOrDefault(Call.class, null);
  }

  static @Nullable Call creator(ContextView context) {
    Creator creator = context.getOrDefault(Creator.class, null);
    return creator == null ? null : creator.call;
  }

  /** Returns the change of context that records this thread's call as the creator. */
  static Function<Context, Context> capture() {
    Call call = CurrentCall.get();
    return context -> call == null ? context : context.put(Creator.class, new Creator(call));
  }

  /** Emits the innermost call of the pipeline, or else of this thread. */
  public static Mono<Call> require() {
    return Mono.deferContextual(
            context -> {
              Call call = get(context);
              return Mono.justOrEmpty(call == null ? creator(context) : call);
            })
        .contextWrite(capture())
        .switchIfEmpty(
            Mono.error(() ->
                new IllegalStateException(
                    "this Mono is not part of a @DistributedLock or @LeaderOnly method: return"
                        + " it from one, and call that method from another bean")));
  }

  /**
   * Continues an invocation that returns a publisher, with the call, if any, bound to the thread.
   */
  @SuppressWarnings("unchecked") // The elements are only passed on.
  static Publisher<Object> proceed(@Nullable Call call, MethodInvocation invocation) {
    try {
      Object result = call == null ? invocation.proceed() : CurrentCall.proceed(call, invocation);
      return (Publisher<Object>) Objects.requireNonNull(result, "the method returned null");
    } catch (Throwable thrown) {
      return Mono.error(thrown);
    }
  }
}
