package io.holdfast.spring.internal.task;

import io.holdfast.election.Partitions;
import io.holdfast.kv.internal.Futures;
import java.time.Duration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Lets the tasks of partitions return before the beans that they use are destroyed. */
public final class PartitionsLifecycle implements SmartLifecycle {
  private final ConfigurableApplicationContext context;
  private final Duration timeout;

  public PartitionsLifecycle(ConfigurableApplicationContext context, Duration timeout) {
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
      Futures.whenDone(used.drainAsync(timeout), done);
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
