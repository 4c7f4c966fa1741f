package io.holdfast.spring.internal.task;

import io.holdfast.election.PartitionWorker;
import io.holdfast.election.Partitions;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.Futures;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.spring.internal.method.AnnotatedMethods;
import io.holdfast.spring.internal.store.SetupException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConversionException;
import org.springframework.expression.ExpressionException;
import org.springframework.util.Assert;

/** Runs a worker for each {@link Partitioned} method, and keeps its list of partitions current. */
public final class PartitionedMethods implements SmartLifecycle {
  private static final Log log = Log.of(PartitionedMethods.class);

  private final ConfigurableBeanFactory beans;
  private final AnnotatedMethods annotated;
  private final Scheduler scheduler;
  private final Duration timeout;
  private final ApplicationStart start;
  private final Map<String, PartitionWorker> workers = new ConcurrentHashMap<>();

  public PartitionedMethods(
      ConfigurableBeanFactory beans,
      AnnotatedMethods annotated,
      Scheduler scheduler,
      Duration timeout,
      ApplicationStart start) {
    this.start = start;
    this.beans = beans;
    this.annotated = annotated;
    this.scheduler = scheduler;
    this.timeout = timeout;
  }

  @Override
  public void start() {
    start.afterRefresh().execute(this::startWorkers);
  }

  private void startWorkers() {
    for (Map.Entry<String, Method> each : annotated.partitioned()) {
      if (ScopedProxyUtils.isScopedTarget(each.getKey())) {
        continue; // Its proxy is listed too, and follows a refresh.
      }
      try {
        // Two workers of one set would each get only some of the partitions.
        var method = new PartitionedMethod(beans, beans.getBean(each.getKey()), each.getValue());
        Assert.isTrue(!workers.containsKey(method.set), "another method or bean has the same set");
        PartitionWorker worker = method.start(beans.getBean(Partitions.class));
        workers.put(method.set, worker);
        refreshLater(method, worker);
      } catch (IllegalArgumentException
          | ExpressionException
          | ConversionException
          | InvalidArgumentException e) {
        stop();
        Throwable cause = NestedExceptionUtils.getRootCause(e);
        String problem = e.getMessage() + (cause == null ? "" : ": " + cause);
        throw new SetupException(
            "@Partitioned on " + each.getValue() + " is invalid: " + problem + ".",
            "Correct the annotation or the method.");
      }
    }
  }

  private void refreshLater(PartitionedMethod method, PartitionWorker worker) {
    // The application's query may block, so it must not run on the timer's thread.
    scheduler.schedule(method.refresh(), () -> scheduler.execute(() -> refresh(method, worker)));
  }

  private void refresh(PartitionedMethod method, PartitionWorker worker) {
    if (!worker.equals(workers.get(method.set))) {
      return;
    }
    try {
      method.reload();
      worker.update(method.list());
    } catch (RuntimeException e) {
      log.warn("Cannot list the partitions of '{}'; the last list stays in use", method.set, e);
    } finally {
      refreshLater(method, worker);
    }
  }

  @Override
  public void stop() {
    stop(() -> {});
  }

  @Override
  public void stop(Runnable done) {
    var closing = workers.values().stream().map(PartitionWorker::closeAsync);
    var closed = CompletableFuture.allOf(closing.toArray(CompletableFuture<?>[]::new));
    workers.clear();
    Futures.whenDone(closed.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS), done);
  }

  @Override
  public boolean isRunning() {
    return !workers.isEmpty();
  }

  @Override
  public int getPhase() {
    return JobsLifecycle.PHASE;
  }
}
