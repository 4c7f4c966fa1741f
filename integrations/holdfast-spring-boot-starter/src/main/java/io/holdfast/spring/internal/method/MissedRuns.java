package io.holdfast.spring.internal.method;

import io.holdfast.kv.internal.logging.Log;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.task.TaskRejectedException;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.Task;

/**
 * Repeats, after an election, the skipped call of each method with a fixed delay or rate. Spring
 * makes the first call at start-up, when the old instance still leads, and the next deployment may
 * come before the second. Thread-safe: guarded by this object.
 */
final class MissedRuns {
  private static final Log log = Log.of(ApplicationLeader.class);
  private static final CompletableFuture<Void> NOW = CompletableFuture.allOf();

  /** Spring's tasks, and the scheduler that runs them. */
  record Scheduling(
      Supplier<List<ScheduledTask>> tasks, Supplier<@Nullable TaskScheduler> scheduler) {}

  private record Repetition(Thread thread, CompletableFuture<Void> ended) {}

  private final BooleanSupplier leads;

  /** The methods whose last call was skipped, with the names that their tasks may have. */
  private final Map<String, List<String>> due = new HashMap<>();

  private final Map<String, Repetition> running = new HashMap<>();
  private volatile @Nullable Scheduling scheduling;

  MissedRuns(BooleanSupplier leads) {
    this.leads = leads;
  }

  void use(Scheduling springs) {
    scheduling = springs;
  }

  /** Returns what a call waits for, so that it does not overlap a repetition. */
  synchronized CompletableFuture<Void> beginCall(MethodInvocation call) {
    String method = nameOf(call);
    due.remove(method);
    Repetition other = running.get(method);
    return other == null || other.thread == Thread.currentThread() ? NOW : other.ended;
  }

  void skipped(MethodInvocation call) {
    // Spring names a task after its method's class, or after the bean's if it is reactive.
    Object bean = ((ProxyMethodInvocation) call).getProxy();
    String reactive = bean.getClass().getName() + "." + call.getMethod().getName();
    synchronized (this) {
      due.put(nameOf(call), List.of(nameOf(call), reactive));
    }
    // The election may have come since the call was refused.
    repeatIfLeader();
  }

  private static String nameOf(MethodInvocation call) {
    return call.getMethod().getDeclaringClass().getName() + "." + call.getMethod().getName();
  }

  /** Uses Spring's scheduler, whose single thread may be what keeps the tasks apart. */
  void repeatIfLeader() {
    Scheduling springs = scheduling;
    TaskScheduler scheduler = springs == null ? null : springs.scheduler.get();
    if (springs == null || scheduler == null || !leads.getAsBoolean()) {
      return;
    }
    try {
      for (var method : dueMethods().entrySet()) {
        List<Runnable> tasks = periodic(springs, method.getValue());
        if (!tasks.isEmpty()) {
          var _ = scheduler.schedule(new Repeat(method.getKey(), tasks), Instant.now());
        }
      }
    } catch (TaskRejectedException closing) {
      log.debug("The scheduler has stopped, so skipped calls are not repeated", closing);
    }
  }

  private synchronized Map<String, List<String>> dueMethods() {
    return Map.copyOf(due);
  }

  private static List<Runnable> periodic(Scheduling springs, List<String> names) {
    return springs.tasks.get().stream()
        .map(ScheduledTask::getTask)
        .filter(task -> task instanceof IntervalTask && names.contains(task.toString()))
        .map(Task::getRunnable)
        .toList();
  }

  private synchronized boolean tryBegin(String method, Repetition repetition) {
    return due.containsKey(method) && running.putIfAbsent(method, repetition) == null;
  }

  private synchronized void end(String method) {
    running.remove(method);
  }

  private final class Repeat implements SchedulingAwareRunnable {
    private final String method;
    private final List<Runnable> tasks;

    Repeat(String method, List<Runnable> tasks) {
      this.method = method;
      this.tasks = tasks;
    }

    @Override
    public void run() {
      var repetition = new Repetition(Thread.currentThread(), new CompletableFuture<>());
      if (tryBegin(method, repetition)) {
        try {
          tasks.forEach(Runnable::run);
        } finally {
          end(method);
          repetition.ended.complete(null);
        }
      }
    }

    /** Selects the scheduler that the method's annotation names. */
    @Override
    public @Nullable String getQualifier() {
      return tasks.get(0) instanceof SchedulingAwareRunnable task ? task.getQualifier() : null;
    }
  }
}
