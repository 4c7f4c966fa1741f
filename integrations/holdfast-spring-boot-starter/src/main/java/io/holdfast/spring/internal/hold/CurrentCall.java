package io.holdfast.spring.internal.hold;

import io.holdfast.election.internal.PartitionHold;
import io.holdfast.kv.internal.MdcScope;
import io.holdfast.locks.Hold;
import io.holdfast.schedule.internal.model.RunAuthority;
import java.util.List;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;

/** Binds a call to a thread and to its MDC. */
public final class CurrentCall {
  private static final ThreadLocal<@Nullable Call> CURRENT = new ThreadLocal<>();

  private CurrentCall() {}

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

  /** Work that can throw what a method throws. */
  public interface Work<T extends @Nullable Object, X extends Throwable> {
    T run() throws X;
  }

  /** Does work with a call bound to this thread. */
  @SuppressWarnings("try")
  public static <T extends @Nullable Object, X extends Throwable> T with(Call call, Work<T, X> work)
      throws X {
    Call replaced = CURRENT.get();
    Hold hold = call.hold();
    CURRENT.set(call);
    try (var logged = hold == null ? null : new MdcScope("lock", hold.name(), call.token)) {
      return work.run();
    } finally {
      CURRENT.set(replaced);
    }
  }

  /** Continues an invocation with the call bound to this thread. */
  public static @Nullable Object proceed(Call call, MethodInvocation invocation) throws Throwable {
    // Aspects find the invocation through a thread-local, which another thread lacks.
    return with(call, () -> ExposeInvocationInterceptor.INSTANCE.invoke(invocation));
  }
}
