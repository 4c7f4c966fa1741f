package io.holdfast.spring.internal;

import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Starts all {@link Job} beans, and lets their runs finish before beans are destroyed. */
final class JobsLifecycle implements SmartLifecycle {
  private final ConfigurableApplicationContext context;
  private final Duration timeout;
  private volatile @Nullable Jobs started;

  JobsLifecycle(ConfigurableApplicationContext context, Duration timeout) {
    this.context = context;
    this.timeout = timeout;
  }

  @Override
  public void start() {
    Job[] declared = context.getBeanProvider(Job.class).stream().toArray(Job[]::new);
    if (declared.length > 0) {
      Jobs jobs = context.getBean(Jobs.class);
      jobs.start(declared);
      started = jobs;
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
    var unused = jobs.drainAsync(timeout).whenComplete((finished, failure) -> done.run());
  }

  @Override
  public boolean isRunning() {
    return started != null;
  }

  /** Stops after the web server, whose last requests may still trigger jobs. */
  @Override
  public int getPhase() {
    return DEFAULT_PHASE - 4096;
  }
}
