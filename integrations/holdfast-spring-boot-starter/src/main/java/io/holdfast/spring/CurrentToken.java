package io.holdfast.spring;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.Hold;
import io.holdfast.spring.internal.hold.Call;
import io.holdfast.spring.internal.hold.CurrentCall;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@link DistributedLock} or {@link LeaderOnly} method, a job or a partition's task its
 * fencing token. Inside a {@code Mono}, use {@link ReactiveLocks}.
 */
public final class CurrentToken {
  private CurrentToken() {}

  /**
   * Returns the token of the innermost annotated method, job or partition task on this thread.
   *
   * @return the token to send with writes to the protected resource
   * @throws IllegalStateException if this thread is not running such a method
   */
  public static FencingToken get() {
    return CurrentCall.require().token;
  }

  /**
   * Returns the hold of the innermost {@link DistributedLock} method or partition task on this
   * thread.
   *
   * @return the hold, which Holdfast releases
   * @throws IllegalStateException if this thread is not running such a method
   */
  public static Hold hold() {
    return CurrentCall.require().requireHold();
  }

  /**
   * Runs a task with a given token and no lock, as in a unit test of an annotated method.
   *
   * @param <T> the result type
   * @param token the token that {@link #get} returns during the task
   * @param task the task, which runs on this thread
   * @return the task's result
   * @throws Exception if the task throws it
   */
  public static <T extends @Nullable Object> T with(FencingToken token, Callable<T> task)
      throws Exception {
    return CurrentCall.with(new Call(CurrentCall.get(), token), task::call);
  }
}
