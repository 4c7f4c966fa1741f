package io.holdfast.spring.internal;

import io.holdfast.election.Partitions;
import java.time.Duration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Lets the tasks of partitions return before the beans that they use are destroyed. */
final class PartitionsLifecycle implements SmartLifecycle {
  private final ConfigurableApplicationContext context;
  private final Duration timeout;

  PartitionsLifecycle(ConfigurableApplicationContext context, Duration timeout) {
    this.context = context;
    this.timeout = timeout;
  }

  @Override
  public void start() {}

  @Override
  public void stop() {
    stop(() -> {});
  }

  @Override
  public void stop(Runnable done) {
    // The bean is lazy, and draining is final, so a context that is only paused keeps its workers.
    var beans = context.getBeanFactory();
    if (context.isClosed() && beans.getSingleton("holdfastPartitions") instanceof Partitions used) {
      var unused = used.drainAsync(timeout).whenComplete((finished, failure) -> done.run());
    } else {
      done.run();
    }
  }

  /** Workers can start at any time, so this is always stopped at shutdown. */
  @Override
  public boolean isRunning() {
    return true;
  }

  @Override
  public int getPhase() {
    return JobsLifecycle.PHASE;
  }
}
