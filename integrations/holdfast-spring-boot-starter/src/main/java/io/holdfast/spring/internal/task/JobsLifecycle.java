package io.holdfast.spring.internal.task;

import io.holdfast.kv.internal.Futures;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.JobOptions;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.internal.model.LocalJobs;
import io.holdfast.spring.internal.store.HoldfastProperties.JobSettings;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Starts all {@link Job} beans, so that other beans can add jobs as they start. None runs before
 * the refresh has ended. Lets their runs finish before beans are destroyed.
 */
public final class JobsLifecycle implements SmartLifecycle {
  /** Stops after the web server, whose last requests may still trigger jobs. */
  static final int PHASE = DEFAULT_PHASE - 4096;

  private final ConfigurableApplicationContext context;
  private final JobSettings settings;
  private final Duration timeout;
  private final ApplicationStart start;
  private volatile @Nullable Jobs started;

  public JobsLifecycle(
      ConfigurableApplicationContext context,
      JobSettings settings,
      Duration timeout,
      ApplicationStart start) {
    this.start = start;
    this.settings = settings;
    this.context = context;
    this.timeout = timeout;
  }

  @Override
  public void start() {
    Job[] declared = context.getBeanProvider(Job.class).stream().toArray(Job[]::new);
    // With an option set, the application may add all its jobs later.
    boolean configured =
        Boolean.TRUE.equals(settings.spread()) || settings.maxConcurrentRuns() != null;
    if (declared.length > 0 || configured) {
      Jobs jobs = context.getBean(Jobs.class);
      if (context.getBeanNamesForType(Job.class).length == 0 && isStartedByAncestor(jobs)) {
        return;
      }
      if (jobs instanceof LocalJobs local) {
        local.campaignThrough(start.afterRefresh());
      }
      if (configured || settings.spread() != null) {
        jobs.start(options(), declared);
      } else {
        // An application's own Jobs bean may implement only this method.
        jobs.start(declared);
      }
      started = jobs;
    }
  }

  private JobOptions options() {
    Integer limit = settings.maxConcurrentRuns();
    Boolean spread = settings.spread();
    var options = limit == null ? JobOptions.DEFAULT : JobOptions.DEFAULT.maxConcurrentRuns(limit);
    return spread == null ? options : spread ? options.spread() : options.onLeader();
  }

  /** A child context inherits the jobs, but the context that started them runs and drains them. */
  private boolean isStartedByAncestor(Jobs jobs) {
    return Stream.iterate(context.getParent(), Objects::nonNull, ApplicationContext::getParent)
        .flatMap(each -> each.getBeansOfType(JobsLifecycle.class, false, false).values().stream())
        .anyMatch(each -> jobs.equals(each.started));
  }

  /** Runs an action once the started scheduler has a job, which the application may add later. */
  void whenAnyJob(Runnable action) {
    if (started instanceof LocalJobs local) {
      local.firstJob().thenRun(action);
    } else if (isRunning()) {
      action.run();
    }
  }

  @Override
  public void stop() {
    stop(() -> {});
  }

  @Override
  public void stop(Runnable done) {
    Jobs jobs = started;
    // Draining is final, so a context that is only paused keeps its jobs.
    if (jobs == null || !context.isClosed()) {
      done.run();
      return;
    }
    started = null;
    Futures.whenDone(jobs.drainAsync(timeout), done);
  }

  @Override
  public boolean isRunning() {
    return started != null;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
