package io.holdfast.spring.internal.hold;

import io.holdfast.election.internal.PartitionHold;
import io.holdfast.locks.Hold;
import io.holdfast.schedule.internal.model.RunAuthority;
import java.util.List;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;

/** Binds a call to a thread and to its MDC. Confined to that thread. */
public final class CurrentCall implements AutoCloseable {
  private static final String MDC_LOCK = "holdfast.lock";
  private static final String MDC_TOKEN = "holdfast.token";
  private static final ThreadLocal<@Nullable Call> CURRENT = new ThreadLocal<>();

  private final @Nullable Call replaced = CURRENT.get();
  private final @Nullable String loggedLock = MDC.get(MDC_LOCK);
  private final @Nullable String loggedToken = MDC.get(MDC_TOKEN);
  private final boolean logs;

  private CurrentCall(boolean logs) {
    this.logs = logs;
  }

  /** Returns the innermost call on this thread. A job's run and a partition's task count as one. */
  public static @Nullable Call get() {
    Call call = CURRENT.get();
    if (call != null) {
      return call;
    }
    RunAuthority run = RunAuthority.current();
    Hold partition = PartitionHold.current();
    Grant grant = run != null ? Grant.of(run) : partition != null ? Grant.of(partition) : null;
    return grant == null ? null : new Call(null, grant, null, false, List.of());
  }

  /** Returns the innermost call on this thread, and fails if there is none. */
  public static Call require() {
    Call call = get();
    if (call == null) {
      throw new IllegalStateException(
          "this thread is not running a @DistributedLock or @LeaderOnly method, a job or the task"
              + " of a partition: call the method from another bean, pass the token or hold to"
              + " other threads yourself, and use ReactiveLocks inside a Mono");
    }
    return call;
  }

  public static CurrentCall bind(Call call) {
    Hold hold = call.hold();
    var binding = new CurrentCall(hold != null);
    CURRENT.set(call);
    if (hold != null) {
      log(hold.name(), call.token().toString());
    }
    return binding;
  }

  /** Continues an invocation with the call bound to this thread. */
  public static @Nullable Object proceed(Call call, MethodInvocation invocation) throws Throwable {
    CurrentCall binding = bind(call);
    try {
      // Aspects find the invocation through a thread-local, which another thread lacks.
      return ExposeInvocationInterceptor.INSTANCE.invoke(invocation);
    } finally {
      binding.close();
    }
  }

  @Override
  public void close() {
    if (logs) {
      log(loggedLock, loggedToken);
    }
    if (replaced == null) {
      CURRENT.remove();
    } else {
      CURRENT.set(replaced);
    }
  }

  private static void log(@Nullable String lock, @Nullable String token) {
    if (lock == null || token == null) {
      MDC.remove(MDC_LOCK);
      MDC.remove(MDC_TOKEN);
    } else {
      MDC.put(MDC_LOCK, lock);
      MDC.put(MDC_TOKEN, token);
    }
  }
}
