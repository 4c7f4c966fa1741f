package io.holdfast.schedule.internal.model;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.internal.MdcScope;
import io.holdfast.locks.HoldState;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.Work;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The right of one run to write. It is bound to the run's thread, so that a framework can check it
 * before a commit. Thread-safe.
 */
public final class RunAuthority {
  private static final ThreadLocal<@Nullable RunAuthority> CURRENT = new ThreadLocal<>();

  /** The lock that keeps other processes from running the job: the leadership or a drain lock. */
  public record Basis(BooleanSupplier held, Supplier<HoldState> state) {}

  private final String job;
  private final FencingToken token;
  private final UnaryOperator<Callable<Boolean>> wrapper;
  private volatile Basis basis;

  /**
   * Creates the authority of a run.
   *
   * @param job the job's bucket and name
   */
  public RunAuthority(
      String job, FencingToken token, Basis basis, UnaryOperator<Callable<Boolean>> wrapper) {
    this.wrapper = wrapper;
    this.job = job;
    this.token = token;
    this.basis = basis;
  }

  /** Returns the authority of the run on this thread, or null. */
  public static @Nullable RunAuthority current() {
    return CURRENT.get();
  }

  /** Performs the run on this thread. */
  @SuppressWarnings("try")
  public void perform(Work work, Run run) throws Exception {
    CURRENT.set(this);
    Callable<Boolean> task =
        () -> {
          work.run(run);
          return true;
        };
    try (var logged = new MdcScope("job", name(), token)) {
      wrapper.apply(task).call();
    } finally {
      CURRENT.remove();
    }
  }

  /** Continues under another lock. A run that has already lost its own stays lost. */
  public void transferTo(Basis next) {
    if (held()) {
      basis = next;
    }
  }

  public String job() {
    return job;
  }

  /** Returns the job's name without its bucket. */
  public String name() {
    return job.substring(job.indexOf('/') + 1);
  }

  public FencingToken token() {
    return token;
  }

  public boolean held() {
    Basis first = basis;
    // A transfer may have released the first lock just after it was read.
    return first.held.getAsBoolean() || basis.held.getAsBoolean();
  }

  public HoldState state() {
    return basis.state.get();
  }
}
