package io.holdfast.spring.internal.task;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Delays background work until all beans of a context have started, as {@code Scheduled} does. An
 * action that throws then fails the start. Thread-safe.
 */
public final class ApplicationStart implements ApplicationListener<ContextRefreshedEvent> {
  private final ApplicationContext context;
  private final List<Runnable> waiting = new ArrayList<>();
  private boolean refreshed;

  public ApplicationStart(ApplicationContext context) {
    this.context = context;
  }

  /** Returns an executor that runs an action after the refresh, or at once if that is over. */
  public Executor afterRefresh() {
    return action -> {
      if (!tryDefer(action)) {
        action.run();
      }
    };
  }

  private synchronized boolean tryDefer(Runnable action) {
    return !refreshed && waiting.add(action);
  }

  @Override
  public void onApplicationEvent(ContextRefreshedEvent event) {
    if (event.getApplicationContext().equals(context)) {
      takeWaiting().forEach(Runnable::run);
    }
  }

  private synchronized List<Runnable> takeWaiting() {
    refreshed = true;
    var due = List.copyOf(waiting);
    waiting.clear();
    return due;
  }

  /** A failure must reach the thread that refreshes the context. */
  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }
}
